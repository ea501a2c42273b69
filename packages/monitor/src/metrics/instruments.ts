import { Counter, Gauge, type Registry } from 'prom-client'

/** Gives the value of a metric at each scrape: one number, or a number for each value of a label. */
type Reading = (() => number | Promise<number>) | { readonly label: string; read(): Values | Promise<Values> }

type Values = Iterable<readonly [string, number]>

/** Adds metrics to one registry. */
export interface Instruments {
  gauge(name: string, help: string, reading: Reading): void
  /** A counter whose count is kept elsewhere. */
  total(name: string, help: string, reading: Reading): void
  /** A counter that its caller increases. */
  counter(name: string, help: string, labelNames?: readonly string[]): Counter
}

/** The {@link Instruments} of a registry. */
export const instrumentsOf = (registry: Registry): Instruments => {
  const registers = [registry]
  const collected = (name: string, help: string, reading: Reading) => ({
    name,
    help,
    registers,
    labelNames: typeof reading === 'function' ? [] : [reading.label],
    async collect(this: Counter | Gauge): Promise<void> {
      const samples =
        typeof reading === 'function'
          ? [{ labels: {}, value: await reading() }]
          : [...(await reading.read())].map(([of, value]) => ({ labels: { [reading.label]: of }, value }))
      this.reset()
      for (const { labels, value } of samples) this.inc(labels, value)
    },
  })
  return {
    gauge: (name, help, reading) => new Gauge(collected(name, help, reading)),
    total: (name, help, reading) => new Counter(collected(name, help, reading)),
    counter: (name, help, labelNames = []) => new Counter({ name, help, labelNames, registers }),
  }
}
