import { useState } from 'preact/hooks';
import { sizeOf } from '../api/bytes';
import { ApiError, explain, get, keyed } from '../api/client';
import type { Change, History, KeyValue } from '../api/types';
import { WriteDialog } from '../keys/write';
import { Diff } from '../parts/diff';
import { bytes, count, plural, time } from '../parts/format';
import { LocalData } from '../parts/freshness';
import { Icon } from '../parts/icon';
import { KeyName } from '../parts/name';
import { Empty, Failure, Loading } from '../parts/notice';
import { mayWriteKey } from '../state/access';
import { useFeed } from '../state/clock';
import { keyAt, link, place } from '../state/route';
import { whenUnlocked } from '../state/session';

/** An existing key keeps its present lease, and a deleted one gets back the lease that it had. */
const leaseFor = (restored: Change, current: KeyValue | null) =>
  current ? { lease: current.lease?.id ?? null } : { lease: restored.lease, isRestore: true };

/** Every revision of one key that the cluster still has, each with what it changed. */
export function HistoryView() {
  const { query } = place.value;
  const key = keyAt(query, 'key')!;
  const wanted = Number(query.get('revision'));
  const [known, setKnown] = useState<{ history: History; current: KeyValue | null } | null>(null);
  const [error, setError] = useState<ApiError | null>(null);
  const [restored, setRestored] = useState<Change | null>(null);

  const load = async () => {
    try {
      const history = await get<History>('history', { key: keyed(key) });
      const current = history.changes[0]?.kind === 'put' ? await get<KeyValue>('key', { key: keyed(key) }).catch(() => null) : null;
      setKnown({ history, current });
      setError(null);
    } catch (e) {
      setError(explain(e));
    }
  };
  useFeed(known?.history.isLocal ? 15_000 : 60_000, load);

  const changes = known?.history.changes ?? [];
  const index = Math.max(
    0,
    changes.findIndex((c) => c.revision === wanted),
  );
  const shown = changes[index];
  const before = changes[index + 1];
  return (
    <main class="split history has-detail">
      <header class="key-title">
        <a class="back" href={link('keys', { key })} aria-label="Back to the key">
          <Icon name="back" />
        </a>
        <h1>
          <KeyName of={key} />
        </h1>
        {known?.current?.isWatched != null && <span class="tag">{plural(known.current.isWatched, 'watcher')}</span>}
      </header>
      {error && <Failure error={error} retry={load} />}
      {known?.history.isLocal && <LocalData />}
      {!known && !error && <Loading what="the history" />}
      {known && changes.length === 0 && (
        <Empty icon="history" title="No history for this key">
          {known.history.compactedAt > 0 &&
            `History before revision ${known.history.compactedAt} was compacted. A backup may have it.`}
        </Empty>
      )}
      {shown && (
        <>
          <nav class="side" aria-label="Revisions">
            <ol class="changes">
              {changes.map((change, i) => (
                <li key={change.revision}>
                  <a href={link('history', { key, revision: String(change.revision) })} aria-current={i === index ? 'true' : undefined} class={change.kind}>
                    <span class="mark" />
                    <span class="name">
                      {change.kind === 'delete' ? 'Deleted' : change.version === 1 ? 'Created' : 'Changed'}
                      {i === 0 && change.kind === 'put' && <span class="tag accent">current</span>}
                    </span>
                    <small>{change.value !== null && change.kind === 'put' && bytes(sizeOf(change.value))}</small>
                    <small title={`Revision ${change.revision}`}>{change.at === null ? `#${change.revision}` : time(change.at)}</small>
                  </a>
                </li>
              ))}
            </ol>
            <p class="hint">
              {!known!.history.isComplete
                ? 'Older changes may exist that are not shown.'
                : known!.history.compactedAt > 0
                  ? `History before revision ${known!.history.compactedAt} was compacted.`
                  : 'This is the complete history.'}
            </p>
          </nav>
          <section class="main" aria-label={`Revision ${shown.revision}`}>
            <div class="toolbar">
              <h2>
                {shown.kind === 'delete' ? 'Deleted' : `Version ${count(shown.version)}`} at revision {shown.revision}
                {shown.at !== null && <small> around {time(shown.at)}</small>}
              </h2>
              <span class="spring" />
              {mayWriteKey(key) && <Restore change={shown} before={before} isNow={index === 0} press={setRestored} />}
            </div>
            {shown.kind === 'put' && !before && shown.version > 1 && <p class="hint">The previous value is not available, so the whole value is shown as new.</p>}
            <Diff before={(before?.kind === 'put' && before.value) || ''} after={(shown.kind === 'put' && shown.value) || ''} label="What this revision changed" />
          </section>
        </>
      )}
      {restored && (
        <WriteDialog
          title={`Restore the value of revision ${restored.revision}?`}
          current={known!.current}
          next={{ key, value: restored.value ?? '', ...leaseFor(restored, known!.current) }}
          close={() => setRestored(null)}
          done={() => {
            setRestored(null);
            void load();
          }}
        />
      )}
    </main>
  );
}

function Restore({ change, before, isNow, press }: { change: Change; before: Change | undefined; isNow: boolean; press: (change: Change) => void }) {
  const source = change.kind === 'put' ? (isNow ? null : change) : before?.kind === 'put' ? before : null;
  return source ? (
    <button type="button" class="primary" onClick={() => whenUnlocked(() => press(source))}>
      <Icon name="restore" /> {change.kind === 'delete' ? 'Restore' : 'Restore this value'}
    </button>
  ) : null;
}
