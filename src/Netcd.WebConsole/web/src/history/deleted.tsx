import { useState } from 'preact/hooks';
import { textToBase64, sizeOf } from '../api/bytes';
import { ApiError, explain, get, keyed } from '../api/client';
import type { Deleted } from '../api/types';
import { WriteDialog } from '../keys/write';
import { bytes, plural, time } from '../parts/format';
import { Icon } from '../parts/icon';
import { KeyName, typed } from '../parts/name';
import { Empty, Failure, Loading } from '../parts/notice';
import { mayWriteKey } from '../state/access';
import { useFeed } from '../state/clock';
import { go, keyAt, link, place } from '../state/route';
import { whenUnlocked } from '../state/session';
import { RestoreDeletion } from './restore-deletion';

/** The keys listed for one deletion. A larger one would push all earlier deletions off the page. */
const PER_DELETION = 25;

function byRevision(keys: Deleted['keys']): [number, Deleted['keys']][] {
  const revisions = new Set(keys.map((gone) => gone.deletedAt));
  return [...revisions].map((revision) => [revision, keys.filter((gone) => gone.deletedAt === revision)]);
}

/** Keys that are gone and can still be brought back. */
export function DeletedView() {
  const prefix = keyAt(place.value.query, 'prefix') ?? '';
  const before = place.value.query.get('before');
  const [known, setKnown] = useState<Deleted | null>(null);
  const [error, setError] = useState<ApiError | null>(null);
  const [back, setBack] = useState<Deleted['keys'][0] | null>(null);
  const [restoring, setRestoring] = useState<number | null>(null);
  const deletions = byRevision(known?.keys ?? []);
  const load = async () => {
    try {
      setKnown(await get<Deleted>('deleted', { prefix: keyed(prefix), before, perDeletion: PER_DELETION }));
      setError(null);
    } catch (e) {
      setError(explain(e));
    }
  };
  useFeed(60_000, load);

  // The list may have ended within its last deletion, so the next page repeats that one, unless it is the only one.
  const last = deletions.at(-1)?.[0];
  const earlier = last && String(deletions.length > 1 ? last + 1 : last);
  return (
    <main class="page deleted">
      <header class="page-title">
        <h1>Deleted keys</h1>
        <p>You can restore them until the next compaction. For the history of an existing key, open it under Keys.</p>
      </header>
      <form
        class="finder"
        role="search"
        onSubmit={(e) => {
          e.preventDefault();
          const text = String(new FormData(e.currentTarget).get('prefix'));
          go(link('history', { prefix: text === typed(prefix) ? prefix : textToBase64(text) }));
        }}
      >
        <Icon name="search" />
        <input
          type="search"
          name="prefix"
          defaultValue={typed(prefix)}
          placeholder="Filter by prefix"
          aria-label="Key prefix"
          autocapitalize="off"
          autocomplete="off"
          spellcheck={false}
        />
        <button type="submit">Show</button>
      </form>
      {error && <Failure error={error} retry={load} />}
      {!known && !error && <Loading what="deleted keys" />}
      {known?.keys.length === 0 && (
        <Empty icon="trash" title="No deleted keys">
          {known.compactedAt > 0
            ? `Keys deleted up to revision ${known.compactedAt} were compacted. ` +
              'Get them from a backup with etcdctl export --from and etcdctl import.'
            : before
              ? 'Nothing was deleted earlier.'
              : 'Nothing has been deleted.'}
        </Empty>
      )}
      {deletions.map(([revision, keys], index) => {
        const first = keys[0]!;
        const isCut = keys.length === PER_DELETION || (!known!.isComplete && index === deletions.length - 1);
        const size = isCut ? first.deletionSize : keys.length;
        const isSingle = size === 1 && first.lastValue !== null;
        const restore = () => (isSingle ? setBack(first) : setRestoring(revision));
        return (
          <section key={revision} class={`panel deletion${error ? ' stale' : ''}`}>
            <header>
              <h2>
                {plural(size, 'key')} deleted at revision {revision}
                {first.at !== null && `, around ${time(first.at)}`}
              </h2>
              {keys.every((gone) => mayWriteKey(gone.key)) && revision > known!.compactedAt && (
                <button type="button" onClick={() => whenUnlocked(restore)}>
                  <Icon name="restore" /> {isSingle ? 'Restore' : 'Restore all'}
                </button>
              )}
            </header>
            {keys.some((gone) => gone.isTerminating) && (
              <p class="hint">
                The last value is Terminating, so Kubernetes would delete it again. Open the key, and restore an earlier
                value.
              </p>
            )}
            <ul class="list">
              {keys.map((gone) => (
                <li key={gone.key}>
                  <a href={link('history', { key: gone.key })}>
                    <KeyName of={gone.key} class="name" />
                    {gone.lastValue !== null && <small>{bytes(sizeOf(gone.lastValue))}</small>}
                  </a>
                </li>
              ))}
            </ul>
            {size > keys.length && <p class="hint">Enter a prefix to see the other keys of this deletion.</p>}
          </section>
        );
      })}
      {known && !known.isComplete && (
        <p class="hint">
          There may be more. {earlier && <a href={link('history', { prefix, before: earlier })}>Earlier deletions</a>}
        </p>
      )}
      {restoring !== null && (
        <RestoreDeletion
          prefix={prefix}
          revision={restoring}
          close={() => setRestoring(null)}
          done={() => {
            setRestoring(null);
            void load();
          }}
        />
      )}
      {back && (
        <WriteDialog
          title="Restore this key?"
          current={null}
          next={{ key: back.key, value: back.lastValue!, lease: back.lease, isRestore: true }}
          close={() => setBack(null)}
          done={() => {
            setBack(null);
            void load();
          }}
        />
      )}
    </main>
  );
}
