import { useState } from 'preact/hooks';
import type { ClientCost, Load } from '../api/types';
import { bytes, compact, count, milliseconds } from '../parts/format';
import { Loaded } from '../parts/freshness';
import { Empty } from '../parts/notice';
import { usePolled } from '../state/polled';
import { type Column, Table } from './table';

const GROUPINGS = ['Client', 'User', 'Address', 'Prefix'];
const ORDERS = ['Cost', 'Requests', 'Written', 'Read', 'CPU', 'Watches', 'Waiting'];

const name = (text: string) => (text ? <bdi dir="auto">{text}</bdi> : '(none)');
const number = (value: number) => (value < 10 ? value.toFixed(1) : compact(value));
const rate = (value: number, format: (value: number) => string) => (value > 0 ? `${format(value)}/s` : null);

const NAMES: Column<ClientCost>[] = [
  { title: 'User', of: (row) => name(row.user) },
  { title: 'Address', of: (row) => <code>{row.address}</code> },
  { title: 'Prefix', of: (row) => name(row.prefix) },
];

const THROTTLE: Column<ClientCost> = {
  title: 'Limit',
  of: (row) => (row.isThrottled ? <span class="tag">throttled</span> : null),
};

const COSTS: Column<ClientCost>[] = [
  { title: 'Requests', of: (row) => rate(row.requests, number), isFigure: true },
  { title: 'Written', of: (row) => rate(row.writtenBytes, bytes), isFigure: true },
  { title: 'Read', of: (row) => rate(row.readBytes, bytes), isFigure: true },
  { title: 'CPU', of: (row) => rate(row.cpuMs, milliseconds), isFigure: true },
  { title: 'Watches', of: (row) => (row.watches > 0 ? count(row.watches) : null), isFigure: true },
  { title: 'Waiting', of: (row) => rate(row.waitMs, milliseconds), isFigure: true },
  { title: 'Refused', of: (row) => rate(row.refused, number), isFigure: true },
];

const Choice = (props: { label: string; of: string[]; value: string; onChange: (value: string) => void }) => (
  <div class="choice" role="radiogroup" aria-label={props.label}>
    {props.of.map((value) => (
      <label key={value}>
        <input type="radio" name={props.label} checked={value === props.value} onChange={() => props.onChange(value)} />
        <span>{value}</span>
      </label>
    ))}
  </div>
);

const Ranking = ({ by, sort }: { by: string; sort: string }) => (
  <Loaded of={usePolled<Load>(5_000, 'load', { by: by.toLowerCase(), sort: sort.toLowerCase() })} what="the clients">
    {({ rows, missing }) => (
      <>
        {missing.length > 0 && <p class="hint above">Not included: {missing.join('; ')}</p>}
        {rows === null ? (
          <Empty icon="lock" title="Not available">
            Client statistics need a netcd server and the root role, because they show other users' keys and addresses.
          </Empty>
        ) : rows.length === 0 ? (
          <Empty icon="user" title="No requests in the last 15 seconds" />
        ) : (
          <>
            <p class="hint above">All members over the last 15 seconds. CPU time covers large requests only.</p>
            <Table
              label="Busiest clients"
              rows={rows}
              id={(row) => JSON.stringify([row.user, row.address, row.prefix])}
              columns={[
                ...NAMES.filter(({ title }) => by === 'Client' || title === by),
                ...(rows.some((row) => row.isThrottled) ? [THROTTLE] : []),
                ...COSTS,
              ]}
            />
          </>
        )}
      </>
    )}
  </Loaded>
);

/** Ranks the users, addresses and prefixes of the whole cluster by their cost. */
export function Clients() {
  const [by, setBy] = useState('Client');
  const [sort, setSort] = useState('Cost');
  return (
    <>
      <div class="ranking">
        <Choice label="Group by" of={GROUPINGS} value={by} onChange={setBy} />
        <Choice label="Sort by" of={ORDERS} value={sort} onChange={setSort} />
      </div>
      <Ranking key={by + sort} by={by} sort={sort} />
    </>
  );
}
