import { fromBase64, toBase64 } from '../api/bytes';
import { keyed } from '../api/client';
import type { LargestPrefixes, Usage } from '../api/types';
import { bytes, compact, plural } from '../parts/format';
import { Loaded, LocalData } from '../parts/freshness';
import { KeyName } from '../parts/name';
import { Empty } from '../parts/notice';
import { usePolled } from '../state/polled';
import { link } from '../state/route';
import { LeaseCounts, Quotas } from './quotas';
import { Table } from './table';

const SLASH = 47;

/** Links to each folder above a prefix. */
function Trail({ prefix }: { prefix: string }) {
  const name = fromBase64(prefix);
  const ends = [...name.keys()].filter((i) => name[i] === SLASH || i === name.length - 1).map((i) => i + 1);
  return (
    <nav class="trail" aria-label="Prefix">
      <a href={link('live/largest')}>All keys</a>
      {ends.map((end, i) => (
        <a key={end} href={link('live/largest', { prefix: toBase64(name.subarray(0, end)) })}>
          <KeyName of={toBase64(name.subarray(0, end))} skip={ends[i - 1] ?? 0} />
        </a>
      ))}
      <span class="spring" />
      <a href={link('keys', { prefix })}>Browse these keys</a>
    </nav>
  );
}

const Split = ({ of, most }: { of: Usage; most: number }) => (
  <span class="stages" aria-hidden="true">
    <span class="stage s0" style={{ width: `${(of.bytes / most) * 100}%` }} />
    <span class="stage s1" style={{ width: `${((of.historyBytes ?? 0) / most) * 100}%` }} />
  </span>
);

const MostHistory = ({ of }: { of: Usage[] }) => (
  <section class="most-history">
    <h2>Keys with the most history</h2>
    <Table
      label="Keys with the most history"
      rows={of}
      id={(entry) => entry.prefix}
      columns={[
        {
          title: 'Key',
          of: ({ prefix }) => (
            <a href={link('history', { key: prefix })}>
              <KeyName of={prefix} />
            </a>
          ),
        },
        { title: 'History', of: (entry) => bytes(entry.historyBytes ?? 0), isFigure: true },
        { title: 'Old revisions', of: (entry) => compact(entry.revisions ?? 0), isFigure: true },
      ]}
    />
  </section>
);

function Sizes({ of }: { of: Usage[] }) {
  const most = Math.max(1, ...of.map((entry) => entry.bytes + (entry.historyBytes ?? 0)));
  return (
    <Table
      label="Largest prefixes"
      rows={of}
      id={(entry) => entry.prefix}
      columns={[
        {
          title: 'Prefix',
          of: ({ prefix, isPrefix }) => (
            <a href={isPrefix ? link('live/largest', { prefix }) : link('keys', { key: prefix })}>
              <KeyName of={prefix} />
            </a>
          ),
        },
        { title: 'Live', of: (entry) => bytes(entry.bytes), isFigure: true },
        { title: 'History', of: (e) => (e.historyBytes === null ? null : bytes(e.historyBytes)), isFigure: true },
        { title: '', of: (entry) => <Split of={entry} most={most} />, isWide: true },
        { title: 'Keys', of: (entry) => compact(entry.keys), isFigure: true },
      ]}
    />
  );
}

/** Shows which folders below a prefix use the most space. */
export const Largest = ({ prefix }: { prefix: string }) => (
  <>
    {prefix && <Trail prefix={prefix} />}
    <Loaded of={usePolled<LargestPrefixes>(60_000, 'largest', { prefix: keyed(prefix) })} what="the sizes">
      {({ largest, mostHistory, isEstimate, omitted, isLocal, quotas, leases }) => (
        <>
          {isLocal && <LocalData />}
          <p class="hint above">
            Select a prefix to drill down. Compaction frees the history, shown in orange.
            {isEstimate && ' Sizes are estimated from a sample.'}
            {omitted > 0 && ` Not shown: ${plural(omitted, 'smaller entry', 'smaller entries')}.`}
          </p>
          {largest.length === 0 ? <Empty icon="keys" title="No keys" /> : <Sizes of={largest} />}
          {quotas.length > 0 && <Quotas of={quotas} />}
          {leases.length > 0 && <LeaseCounts of={leases} />}
          {mostHistory.length > 0 && <MostHistory of={mostHistory} />}
        </>
      )}
    </Loaded>
  </>
);
