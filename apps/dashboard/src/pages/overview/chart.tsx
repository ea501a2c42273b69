import type { ActivityPoint } from '@dbcluster/client'
import type { JSX } from 'preact'
import { useEffect, useRef, useState } from 'preact/hooks'
import uPlot from 'uplot'
import { UNKNOWN } from '../../format.js'
import { useColours, useWidth } from '../../hooks.js'

/** What a chart shows. */
export interface ChartKind {
  readonly title: string
  format(value: number): string
  /** Its axis has whole numbers only. */
  readonly isCount?: boolean
  readonly series: readonly {
    readonly name?: string
    /** Null leaves a gap. */
    valueAt(point: ActivityPoint): number | null
    /** A colour of the style sheet. @default 'accent' */
    readonly colour?: string
    readonly isDashed?: boolean
  }[]
}

const HEIGHT = 112
/** Pixels for the labels of the value axis, with their gap. Most labels fit, so the charts line up. */
const VALUES_MIN_WIDTH = 54
const VALUE_GAP = 5
const CLOCK = new Intl.DateTimeFormat('en-GB', { timeStyle: 'short' })

interface ChartProps {
  readonly kind: ChartKind
  readonly points: readonly ActivityPoint[]
  /** The value at this moment, for a chart with one series. It follows the last point. */
  readonly present?: number | undefined
}

/** One chart. Its heading has the latest values, or those under the pointer. */
export const Chart = ({ kind, points, present }: ChartProps): JSX.Element => {
  const frame = useRef<HTMLDivElement>(null)
  const plot = useRef<uPlot | undefined>(undefined)
  const [pointed, setPointed] = useState<number | undefined>(undefined)
  const width = useWidth(frame)
  const colourOf = useColours()
  const times = points.map(({ at }) => Date.parse(at) / 1_000)
  const columns = kind.series.map(({ valueAt }) => points.map(valueAt))
  const last = points.at(-1)
  if (present !== undefined && last !== undefined) {
    // The browser's clock may differ from that of the nodes.
    times.push(Date.parse(last.at) / 1_000 + Math.max(1, last.seconds))
    columns[0]?.push(present)
  }
  const data: uPlot.AlignedData = [times, ...columns]
  useEffect(() => {
    if (frame.current === null || width === 0) return
    const hooks = { setCursor: [({ cursor }: uPlot) => setPointed(cursor.idx ?? undefined)] }
    plot.current = new uPlot({ ...optionsFor(kind, colourOf), width, hooks }, data, frame.current)
    return () => plot.current?.destroy()
  }, [kind, width, colourOf])
  useEffect(() => plot.current?.setData(data), [points, present])

  const at = pointed ?? columns[0]?.findLastIndex((value) => value !== null) ?? -1
  const point = points[at]
  const isPresent = present !== undefined && at === points.length
  // The last step may have just begun. A value from before the previous step must not pass for the present one.
  const showsTime = pointed !== undefined || at < points.length - 2
  const textOf = (value: number | null | undefined): string =>
    typeof value === 'number' ? kind.format(value) : UNKNOWN
  const highest = columns.flat().reduce((most, value) => (value === null ? most : Math.max(most ?? 0, value)), null)
  return (
    <figure>
      <figcaption>
        <span>
          {kind.title}
          {showsTime && point !== undefined && ` at ${CLOCK.format(new Date(point.at))}`}
        </span>
        {kind.series.map(({ name }, index) => (
          <strong key={name}>
            {textOf(columns[index]?.[at])} {name && <small>{isPresent ? 'now' : name}</small>}
          </strong>
        ))}
      </figcaption>
      <div
        ref={frame}
        class="plot"
        role="img"
        aria-label={`${kind.title} over time. The highest value is ${textOf(highest)}.`}
      />
    </figure>
  )
}

/** The top of an axis: 1, 2, 4 or 6 times a power of ten, so that its half is a round number too. */
const topFor = (highest: number, least: number): number => {
  const value = Math.max(highest, least)
  const power = 10 ** Math.floor(Math.log10(value))
  return power * ([1, 2, 4, 6, 10].find((factor) => factor * power >= value) ?? 10)
}

/** The width of the widest of these texts in pixels. It depends on the fonts of the user's system. */
const widthOf = (texts: readonly string[], font: string): number => {
  const context = document.createElement('canvas').getContext('2d')
  if (context === null) return 0
  context.font = font
  return Math.ceil(Math.max(0, ...texts.map((text) => context.measureText(text).width)))
}

const optionsFor = (kind: ChartKind, colourOf: (name: string) => string): Omit<uPlot.Options, 'width'> => {
  const axis = {
    stroke: colourOf('dim'),
    font: `11px ${getComputedStyle(document.body).fontFamily}`,
    ticks: { show: false },
  }
  // A time is centred on its position, so half of it can lie beyond either end of the axis. The left half lies below the other axis.
  const anyTime = [...'0123456789'].map((digit) => '00:00'.replaceAll('0', digit))
  const overhang = Math.ceil(widthOf(anyTime, axis.font) / 2) + 1
  return {
    height: HEIGHT,
    padding: [8, overhang, 0, 0],
    legend: { show: false },
    cursor: { y: false, drag: { x: false, y: false }, sync: { key: 'activity' }, points: { size: 6 } },
    scales: { y: { range: (_, __, highest) => [0, topFor(highest ?? 0, kind.isCount ? 2 : highest > 0 ? 0 : 1)] } },
    axes: [
      {
        ...axis,
        size: 22,
        gap: 4,
        space: 60,
        incrs: [1, 2, 5, 10, 15, 30, 60, 120, 180, 360, 720, 1_440].map((minutes) => minutes * 60),
        grid: { show: false },
        values: (_, times) => times.map((time) => CLOCK.format(time * 1_000)),
      },
      {
        ...axis,
        gap: VALUE_GAP,
        size: (_, labels) => Math.max(VALUES_MIN_WIDTH, widthOf(labels ?? [], axis.font) + VALUE_GAP + 1),
        grid: { stroke: colourOf('line'), width: 1 },
        splits: (_, __, ___, top) => [0, top / 2, top],
        values: (_, values) => values.map((value) => (value === 0 ? '0' : kind.format(value))),
      },
    ],
    series: [
      {},
      ...kind.series.map(({ colour = 'accent', isDashed }): uPlot.Series => {
        const stroke = colourOf(colour)
        // A value between two gaps has no line, and gets a dot.
        const alone = (self: uPlot, index: number): number[] => {
          const values = Array.from(self.data[index] ?? [])
          const isGap = (at: number): boolean => typeof values[at] !== 'number'
          return [...values.keys()].filter((at) => !isGap(at) && isGap(at - 1) && isGap(at + 1))
        }
        const points = { show: false, filter: alone, size: 4, fill: stroke }
        return { stroke, points, ...(isDashed ? { width: 1, dash: [4, 3] } : { width: 1.5, fill: `${stroke}1c` }) }
      }),
    ],
  }
}
