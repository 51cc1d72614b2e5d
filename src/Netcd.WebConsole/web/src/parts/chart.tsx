import { useEffect, useRef, useState } from 'preact/hooks';
import uPlot from 'uplot';
import type { ClusterEvent } from '../api/types';
import { isDark } from '../state/theme';
import { minute, time } from './format';

interface Props {
  title: string;
  /** Seconds since 1970, and what was measured then. */
  times: number[];
  values: (number | null)[];
  format: (value: number) => string;
  /** Whether the values are sizes in bytes, whose axis has no fractions. */
  isStock?: boolean | undefined;
  /** The first and last second to show. */
  range: [number, number];
  /** Each event within the range gets a vertical mark. */
  events: ClusterEvent[];
}

const HEIGHT = 120;

/** The pixels between the edges of the chart and its plotting area. */
const [TOP, RIGHT, BOTTOM, LEFT] = [8, 16, 22, 58];

/** A value that is older than this many seconds is labeled with its time and grayed out. */
const STALE = 90;

const BYTE_STEPS = Array.from({ length: 13 }, (_, power) => [1, 2, 5].map((n) => n * 10 ** power)).flat();
const MINUTE_STEPS = [1, 2, 5, 10, 15, 30].map((minutes) => minutes * 60);

/** Charts one metric. The caption shows the newest value, or the one under the pointer. */
export function Chart({ title, times, values, format, isStock, range, events }: Props) {
  const box = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot | null>(null);
  const shown = useRef(range);
  const [at, setAt] = useState<number | null>(null);
  const dark = isDark.value;
  shown.current = range;

  useEffect(() => {
    const color = getComputedStyle(box.current!).color;
    const muted = getComputedStyle(box.current!.previousElementSibling!).color;
    const axis: uPlot.Axis = {
      stroke: muted,
      font: '11px system-ui, sans-serif',
      ticks: { show: false },
      grid: { stroke: faint(muted), width: 1 },
    };
    const points = { show: false, filter: isolated, size: 4, fill: color };
    plot.current = new uPlot(
      {
        width: box.current!.clientWidth,
        height: HEIGHT,
        legend: { show: false },
        padding: [TOP, RIGHT, 0, 0],
        axes: [
          { ...axis, size: BOTTOM, incrs: MINUTE_STEPS, values: (_, ticks) => ticks.map((t) => minute(t * 1_000)) },
          {
            ...axis,
            size: LEFT,
            space: 26,
            ...(isStock ? { incrs: BYTE_STEPS } : {}),
            values: (_, ticks) => ticks.map((value) => (value === 0 ? '0' : format(value))),
          },
        ],
        scales: {
          x: { time: false, range: () => shown.current },
          y: { range: (_, _low, high) => [0, Math.max(high ?? 0, 1) * 1.15] },
        },
        cursor: { y: false, drag: { x: false, y: false }, points: { size: 6, fill: color } },
        hooks: { setCursor: [(u) => setAt(u.cursor.idx ?? null)] },
        series: [{}, { stroke: color, width: 1.5, fill: faint(color), points }],
      },
      [times, values],
      box.current!,
    );
    // The removal of the chart is reported as a resize too, after the ref was cleared and before the cleanup runs.
    const observer = new ResizeObserver(
      () => box.current && plot.current?.setSize({ width: box.current.clientWidth, height: HEIGHT }),
    );
    observer.observe(box.current!);
    return () => {
      observer.disconnect();
      plot.current?.destroy();
    };
  }, [dark]);
  useEffect(() => plot.current?.setData([times, values]), [times, values, ...range]);

  const index = at ?? times.length - 1;
  const value = values[index] ?? null;
  const isStale = at === null && range[1] - times[index]! > STALE;
  const label = `${title} from ${minute(range[0] * 1_000)} to ${minute(range[1] * 1_000)}`;
  return (
    <figure class="chart">
      <figcaption>
        <span>{title}</span>
        <small>{(at !== null || isStale) && `at ${time(times[index]! * 1_000)}`}</small>
        <output aria-live="off" class={isStale ? 'stale' : undefined}>
          {value === null ? 'No data' : format(value)}
        </output>
      </figcaption>
      <div ref={box} role="img" aria-label={label} />
      <div class="marks" aria-hidden="true" style={{ margin: `${TOP}px ${RIGHT}px ${BOTTOM}px ${LEFT}px` }}>
        {events.map(({ at, kind, text }, i) => {
          const share = Math.min(1, (at / 1_000 - range[0]) / (range[1] - range[0]));
          const style = { left: `${share * 100}%` };
          return share >= 0 && <span key={i} data-kind={kind} title={`${time(at)} ${text}`} style={style} />;
        })}
      </div>
    </figure>
  );
}

/** Returns the indexes of the values without a neighbor, which a line would not show. */
function isolated(chart: uPlot): number[] {
  const has = (i: number) => typeof chart.data[1]![i] === 'number';
  return [...chart.data[0].keys()].filter((i) => has(i) && !has(i - 1) && !has(i + 1));
}

const faint = (rgb: string): string => rgb.replace('rgb(', 'rgba(').replace(')', ', 0.12)');
