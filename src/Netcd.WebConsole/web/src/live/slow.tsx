import type { SlowRequest } from '../api/types';
import { milliseconds, plural, time } from '../parts/format';
import { KeyName } from '../parts/name';
import { Empty } from '../parts/notice';
import { link } from '../state/route';
import { NotTold } from './not-told';
import { Table } from './table';

interface Stage {
  name: string;
  ms: number;
}

/** Stages by name in the order of the time they took; each keeps its colour in all bars. */
function sum(requests: SlowRequest[]): Stage[] {
  const total = new Map<string, number>();
  for (const stage of requests.flatMap((r) => r.stages)) {
    total.set(stage.name, (total.get(stage.name) ?? 0) + stage.ms);
  }
  return [...total].map(([name, ms]) => ({ name, ms })).sort((a, b) => b.ms - a.ms);
}

function Stages({ of, order }: { of: Stage[]; order: Stage[] }) {
  const all = of.reduce((ms, s) => ms + s.ms, 0) || 1;
  const text = of.map((s) => `${s.name} ${milliseconds(s.ms)}`).join(', ');
  return (
    <span class="stages" role="img" aria-label={text} title={text}>
      {of.map((stage) => (
        <span
          key={stage.name}
          class={`stage s${Math.min(
            5,
            order.findIndex((o) => o.name === stage.name),
          )}`}
          style={{ width: `${(stage.ms / all) * 100}%` }}
        />
      ))}
    </span>
  );
}

/** Requests that took long, and above all where their time went. */
export function Slow({ requests }: { requests: SlowRequest[] | null }) {
  if (!requests) {
    return <NotTold what="Slow requests" />;
  }
  if (requests.length === 0) {
    return (
      <Empty icon="check" title="No slow requests">
        Requests that take 100 ms or more on this member appear here. If clients see slow responses, open the console
        of the member that they connect to.
      </Empty>
    );
  }
  const order = sum(requests);
  const all = order.reduce((ms, s) => ms + s.ms, 0) || 1;
  return (
    <>
      <section class="panel blame" aria-label="Where the time went">
        <h2>
          {Math.round((order[0]!.ms / all) * 100)}% of the time went to <strong>{order[0]!.name}</strong>
        </h2>
        <p class="hint">Across {plural(requests.length, 'slow request')}</p>
        <Stages of={order} order={order} />
        <ul class="legend">
          {order.map((stage, i) => (
            <li key={stage.name}>
              <span class={`stage s${Math.min(5, i)}`} /> {stage.name} <small>{milliseconds(stage.ms)}</small>
            </li>
          ))}
        </ul>
      </section>
      <Table
        label="Slow requests"
        rows={requests}
        id={(r) => `${r.at} ${r.what} ${r.key} ${r.durationMs}`}
        columns={[
          { title: 'Time', of: (r) => time(r.at) },
          { title: 'Request', of: (r) => r.what },
          {
            title: 'Key',
            of: (r) =>
              r.key && (
                <a href={link('keys', { key: r.key })}>
                  <KeyName of={r.key} />
                </a>
              ),
            isWide: true,
          },
          { title: 'Client', of: (r) => r.client },
          { title: 'Stages', of: (r) => <Stages of={r.stages} order={order} />, isWide: true },
          { title: 'Duration', of: (r) => milliseconds(r.durationMs), isFigure: true },
        ]}
      />
    </>
  );
}
