/**
 * The median that others may wait during a flood, from their median before it. The flood runs on the same processors, and the
 * machine may be busy. So this catches a client that is starved, not a client that is slower.
 */
export const delayAllowedMs = (beforeMs: number): number => 1_000 + 50 * beforeMs
