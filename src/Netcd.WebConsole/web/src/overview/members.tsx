import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { silentSince } from '../api/client';
import type { Member } from '../api/types';
import { bytes, count, milliseconds, plural, span } from '../parts/format';
import { Icon } from '../parts/icon';
import { now } from '../state/clock';
import { clockAhead } from '../state/overview';
import { link } from '../state/route';

const STATES = { ok: 'up', slow: 'slow', faulty: 'faulty', down: 'down', unknown: 'unreachable' } as const;

/** The members by name; on a phone each is a card with the same figures. */
export const Members = ({ of }: { of: Member[] }) => (
  <section class="panel members" aria-labelledby="members">
    <header>
      <h2 id="members">Members</h2>
      <span class="number">{of.length}</span>
      <span class="spring" />
      <a href={link('live/slow')}>Slow requests</a>
    </header>
    <table role="table">
      <thead role="rowgroup">
        <tr role="row">
          {['Name', 'Round trip', 'Disk sync', 'Lag', 'Database', 'Version', 'Last seen'].map((title, i) => (
            <th key={title} role="columnheader" scope="col" class={i > 0 ? 'figure' : undefined}>
              {title}
            </th>
          ))}
        </tr>
      </thead>
      {of.map((member) => (
        <Row key={member.id} of={member} />
      ))}
    </table>
  </section>
);

const Cell = ({ title, children }: { title: string; children: ComponentChildren }) => (
  <td role="cell" class="figure" data-title={title}>
    {children ?? <span class="none">–</span>}
  </td>
);

const ALARMS: Record<string, string> = { NOSPACE: 'Out of space', CORRUPT: 'Its data differs from that of the others' };

/** Every member repeats the alarms of all members in etcd's notation, so this keeps only its own, in words. */
function problemsOf(member: Member): string[] {
  return member.errors.flatMap((error) => {
    const [, id, alarm] = /^(?:memberID:(\d+)\s+)?alarm:(\w+)\s*$/.exec(error) ?? [];
    return !alarm ? [error] : id && BigInt(id).toString(16) === member.id ? [ALARMS[alarm] ?? `Alarm ${alarm}`] : [];
  });
}

function Row({ of: m }: { of: Member }) {
  const [isOpen, setOpen] = useState(false);
  const problems = problemsOf(m);
  const ago = m.lastSeen === null ? null : now.value + clockAhead.value - m.lastSeen;
  return (
    <tbody role="rowgroup" class={m.state}>
      <tr role="row" onClick={(e) => (e.target as Element).closest('button') ?? setOpen(!isOpen)}>
        <th role="rowheader" scope="row">
          <button type="button" class="bare unfold" aria-expanded={isOpen} aria-label={`More about ${m.name || m.id}`} onClick={() => setOpen(!isOpen)}>
            <Icon name="chevron" />
          </button>
          <span class="dot" title={STATES[m.state]} />
          <span class="name">{m.name || <em>not started yet</em>}</span>
          <span class="hidden">{STATES[m.state]}</span>
          {m.isLeader && <span class="tag accent">leader</span>}
          {!!m.leaderPriority && <span class="tag">priority {m.leaderPriority}</span>}
          {m.isLearner && <span class="tag">learner</span>}
          {m.state === 'slow' && <span class="tag warn">slow</span>}
          {m.state === 'faulty' && <span class="tag bad">faulty</span>}
          {m.state === 'down' && <span class="tag bad">down</span>}
          {m.state === 'unknown' && <span class="tag">unreachable</span>}
        </th>
        <Cell title="Round trip">
          {m.roundTripMs === null ? null : (
            <Time ms={m.roundTripMs} good={50} why="Above half the heartbeat interval (100 ms by default), elections become likely." />
          )}
        </Cell>
        <Cell title="Disk sync">{m.syncMs === null ? null : <Time ms={m.syncMs} good={10} why="Every write waits for a WAL sync, which should take less than 10 ms." />}</Cell>
        <Cell title="Lag">{m.lag === null ? null : m.lag === 0 ? 'none' : plural(m.lag, 'entry', 'entries')}</Cell>
        <Cell title="Database">{m.dbSize === null ? null : <Space of={m} />}</Cell>
        <Cell title="Version">{m.version}</Cell>
        <Cell title="Last seen">{ago === null ? null : m.state !== 'down' && m.state !== 'unknown' && silentSince.value === null ? 'now' : `${span(ago)} ago`}</Cell>
      </tr>
      {(isOpen || problems.length > 0) && (
        <tr role="row" class="more">
          <td role="cell" colSpan={7}>
            {problems.map((error) => (
              <p key={error} class="problem">
                {error}
              </p>
            ))}
            {isOpen && <Details of={m} />}
          </td>
        </tr>
      )}
    </tbody>
  );
}

/** A time that is marked when it holds up the cluster. */
const Time = ({ ms, good, why }: { ms: number; good: number; why: string }) =>
  ms > good ? (
    <span class="warned" title={why}>
      {milliseconds(ms)}
    </span>
  ) : (
    <>{milliseconds(ms)}</>
  );

/** Size of the database file, and how much of its quota that is. */
function Space({ of: m }: { of: Member }) {
  const share = m.dbQuota ? m.dbSize! / m.dbQuota : null;
  return (
    <span class="space" title={share === null ? undefined : `${Math.round(share * 100)}% of the quota of ${bytes(m.dbQuota!)}`}>
      {bytes(m.dbSize!)}
      {share !== null && (
        <span
          class={`gauge${share > 0.9 ? ' bad' : share > 0.7 ? ' warn' : ''}`}
          role="meter"
          aria-label="Share of the quota"
          aria-valuemin={0}
          aria-valuemax={100}
          aria-valuenow={Math.round(share * 100)}
        >
          <span style={{ width: `${Math.min(100, share * 100)}%` }} />
        </span>
      )}
    </span>
  );
}

const Details = ({ of: m }: { of: Member }) => (
  <dl class="details">
    <dt>ID</dt>
    <dd>
      <code>{m.id}</code>
    </dd>
    <dt>Client URL</dt>
    <dd>{m.clientUrls.length > 0 ? m.clientUrls.map((url) => <code key={url}>{url}</code>) : 'unknown'}</dd>
    {m.raftTerm !== null && (
      <>
        <dt>Term, log index</dt>
        <dd>
          {count(m.raftTerm)}, {m.raftIndex === null ? '–' : count(m.raftIndex)}
        </dd>
      </>
    )}
    {m.dbSizeInUse !== null && (
      <>
        <dt>In use</dt>
        <dd>
          {bytes(m.dbSizeInUse)}
          {m.dbSize ? ` of ${bytes(m.dbSize)}` : ''}
          {m.dbQuota ? `, quota ${bytes(m.dbQuota)}` : ''}
        </dd>
      </>
    )}
  </dl>
);
