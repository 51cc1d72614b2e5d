import { useMemo, useState } from 'preact/hooks';
import type { Point } from '../api/types';
import { Chart } from '../parts/chart';
import { bytes, compact, milliseconds } from '../parts/format';
import { overview, series } from '../state/overview';

interface Figure {
  title: string;
  of: (point: Point) => number | null | undefined;
  format: (value: number) => string;
  isStock?: boolean;
}

const rate = (value: number): string => (value < 10 ? value.toFixed(1) : compact(value));

/** A member knows its own requests at all times, but those of the others only while a page is open. */
function figuresOf(isMember: boolean): Figure[] {
  const scope = isMember ? ' (this member)' : '';
  const reads = isMember ? 'memberReadsPerSecond' : 'readsPerSecond';
  return [
    { title: 'Writes per second', of: (p) => p.putsPerSecond, format: rate },
    { title: `Reads per second${scope}`, of: (p) => p[reads], format: rate },
    { title: `Request latency, p99${scope}`, of: (p) => p.latencyMs, format: milliseconds },
    { title: `Errors per second${scope}`, of: (p) => p.errorsPerSecond, format: rate },
    { title: 'Round trip', of: (p) => p.roundTripMs, format: milliseconds },
    { title: 'Database', of: (p) => p.dbSize, format: bytes, isStock: true },
  ];
}

const RANGES = [
  { title: '5 min', seconds: 300 },
  { title: '15 min', seconds: 900 },
  { title: '1 h', seconds: 3_600 },
];

/** Points that are further apart than this many milliseconds have a gap between them. */
const GAP = 30_000;

/** Adds an empty point to each period without samples, so that no line is drawn across it. */
const withGaps = (points: Point[]): Point[] =>
  points.flatMap((point, i) =>
    i > 0 && point.at - points[i - 1]!.at > GAP
      ? [{ at: point.at - 1, putsPerSecond: null, readsPerSecond: null, dbSize: null, roundTripMs: null }, point]
      : [point],
  );

/** Charts the selected time range. A metric that the server does not report has no chart. */
export function Charts() {
  const [seconds, setSeconds] = useState(RANGES[0]!.seconds);
  const points = useMemo(() => withGaps(series.value?.points ?? []), [series.value]);
  const times = useMemo(() => points.map((p) => p.at / 1_000), [points]);
  const isMember = points.some((p) => typeof p.memberReadsPerSecond === 'number');
  const figures = figuresOf(isMember);
  const lines = useMemo(() => figures.map((f) => points.map((p) => f.of(p) ?? null)), [points]);
  const events = overview.value?.events ?? [];
  if (points.length < 2) {
    return null;
  }
  const end = Math.max(times.at(-1)!, (overview.value?.at ?? 0) / 1_000);
  const range: [number, number] = [end - seconds, end];
  return (
    <section class="charts" aria-label="Charts">
      <div class="toolbar">
        <h2>Activity</h2>
        <span class="spring" />
        <div class="choice" role="radiogroup" aria-label="Time range">
          {RANGES.map((range) => (
            <label key={range.seconds}>
              <input
                type="radio"
                name="range"
                checked={range.seconds === seconds}
                onChange={() => setSeconds(range.seconds)}
              />
              <span>{range.title}</span>
            </label>
          ))}
        </div>
      </div>
      {figures.map(
        ({ title, format, isStock }, i) =>
          (isMember || lines[i]!.some((v) => v !== null)) && (
            <Chart key={title} {...{ title, format, isStock, times, events, range }} values={lines[i]!} />
          ),
      )}
    </section>
  );
}
