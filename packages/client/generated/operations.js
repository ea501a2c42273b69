// Written by `pnpm generate` from packages/protocol/src/operations. Do not edit.

export const USER_KEYED = ["args", "details", "labels"]
