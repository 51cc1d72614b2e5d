import type { Live } from '../api/types';
import { count, plural, span } from '../parts/format';
import { Loaded, LocalData } from '../parts/freshness';
import { Name } from '../parts/name';
import { Empty } from '../parts/notice';
import { usePolled } from '../state/polled';
import { keyAt, link, place } from '../state/route';
import { Changes } from './changes';
import { Clients } from './clients';
import { Largest } from './largest';
import { LeaseDetail } from './lease';
import { Slow } from './slow';
import { Bar, Table } from './table';

const PARTS = [
  { path: '', title: 'Changes' },
  { path: 'slow', title: 'Slow requests' },
  { path: 'locks', title: 'Locks' },
  { path: 'leases', title: 'Leases' },
  { path: 'largest', title: 'Largest prefixes' },
  { path: 'clients', title: 'Clients' },
];

export const LiveView = ({ part }: { part: string }) => (
  <main class="page live">
    <h1 class="hidden">Live: {PARTS.find((p) => p.path === part)?.title}</h1>
    <nav class="parts" aria-label="Live">
      {PARTS.map((p) => (
        <a key={p.path} href={link(p.path ? `live/${p.path}` : 'live')} aria-current={p.path === part ? 'page' : undefined}>
          {p.title}
        </a>
      ))}
    </nav>
    <Section part={part} />
  </main>
);

function Section({ part }: { part: string }) {
  const prefix = keyAt(place.value.query, 'prefix') ?? '';
  const lease = place.value.query.get('id');
  return part === '' ? (
    <Changes />
  ) : part === 'largest' ? (
    <Largest key={prefix} prefix={prefix} />
  ) : part === 'clients' ? (
    <Clients />
  ) : part === 'leases' && lease ? (
    <LeaseDetail key={lease} id={lease} />
  ) : (
    <Activity part={part} />
  );
}

const Activity = ({ part }: { part: string }) => (
  <Loaded of={usePolled<Live>(5_000, 'live')} what="the current activity">
    {(live) => (
      <>
        {live.isLocal && <LocalData />}
        {!live.isLocal && part !== 'slow' && live.leases.isComplete === false && (
          <p class="hint">This is a sample, because there are too many leases, locks or keys to examine them all.</p>
        )}
        <Part name={part} of={live} />
      </>
    )}
  </Loaded>
);

function Part({ name, of }: { name: string; of: Live }) {
  if (of.isLocal && (name === 'locks' || name === 'leases')) {
    return (
      <Empty icon="warning" title="Not available without a leader">
        Only the leader knows when leases and locks expire.
      </Empty>
    );
  }
  switch (name) {
    case 'slow':
      return <Slow requests={of.slow} />;
    case 'locks':
      return <Locks of={of.locks} />;
    case 'leases':
      return <Leases of={of.leases} />;
    default:
      return <Empty icon="info" title="Page not found" />;
  }
}

const Locks = ({ of }: { of: Live['locks'] }) =>
  of.length === 0 ? (
    <Empty icon="lock" title="No locks are held">
      Locks and elections appear here.
    </Empty>
  ) : (
    <Table
      label="Locks and elections"
      rows={of}
      id={(l) => l.key}
      columns={[
        {
          title: 'Name',
          of: (l) => (
            <a href={link('keys', { key: l.key })}>
              <Name of={l.name} />
            </a>
          ),
        },
        { title: 'Held by', of: (l) => (l.holder ? <Name of={l.holder} /> : <code>{l.lease}</code>) },
        { title: 'Held for', of: (l) => (l.heldMs === null ? null : span(l.heldMs)), isFigure: true },
        { title: 'Expires in', of: (l) => <span title="Unless renewed">{span(l.ttl * 1_000)}</span>, isFigure: true },
        { title: 'Waiting', of: (l) => count(l.waiting), isFigure: true },
      ]}
    />
  );

const Leases = ({ of }: { of: Live['leases'] }) =>
  of.total === 0 ? (
    <Empty icon="timer" title="No leases">
      Leases appear here. When a lease expires, the keys attached to it are deleted.
    </Empty>
  ) : (
    <>
      <p class="hint">
        {plural(of.total, 'lease')}
        {of.total > of.soonest.length && `; showing ${of.soonest.length} that expire soon`}
      </p>
      <Table
        label="Leases"
        rows={of.soonest}
        id={(l) => l.id}
        columns={[
          {
            title: 'Lease',
            of: (l) => (
              <a href={link('live/leases', { id: l.id })}>
                <code>{l.id}</code>
              </a>
            ),
          },
          { title: 'Expires in', of: (l) => span(l.remaining * 1_000), isFigure: true },
          { title: '', of: (l) => <Bar share={l.ttl > 0 ? l.remaining / l.ttl : 0} /> },
          { title: 'TTL', of: (l) => span(l.ttl * 1_000), isFigure: true },
          { title: 'Keys', of: (l) => count(l.keys), isFigure: true },
        ]}
      />
    </>
  );
