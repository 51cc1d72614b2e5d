import type { ComponentChildren } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { sizeOf } from '../api/bytes';
import { ApiError, explain, get, keyed, refreshes, remove } from '../api/client';
import type { KeyValue } from '../api/types';
import { Confirm } from '../parts/confirm';
import { CopyButton } from '../parts/copy';
import { Dialog } from '../parts/dialog';
import { Diff } from '../parts/diff';
import { bytes, count, plural, span, time } from '../parts/format';
import { LocalData } from '../parts/freshness';
import { Icon } from '../parts/icon';
import { KeyName, printable, typed } from '../parts/name';
import { Empty, Failure, Loading, tell } from '../parts/notice';
import { mayWriteKey } from '../state/access';
import { now, useFeed } from '../state/clock';
import { link } from '../state/route';
import { whenUnlocked } from '../state/session';
import { draftOf, Editor } from './editor';
import { Value } from './value';
import { putBack } from './write';

/** Values beyond this are read again only when somebody asks. */
const SMALL = 64 * 1024;

/** What was read, and when: its lease runs on from there. */
type Shown = KeyValue & { at: number };

export function KeyDetail({ name }: { name: string }) {
  const [shown, setShown] = useState<Shown | null>(null);
  const [error, setError] = useState<ApiError | null>(null);
  const [mode, setMode] = useState<'look' | 'edit' | 'delete'>(draftOf(name) ? 'edit' : 'look');

  async function load(): Promise<void> {
    try {
      setShown({ ...(await get<KeyValue>('key', { key: keyed(name) })), at: Date.now() });
      setError(null);
    } catch (e) {
      setError(explain(e));
    }
  }
  const isPolled = !shown || shown.isLocal || sizeOf(shown.value) <= SMALL;
  useFeed(15_000, async () => (!shown || (isPolled && mode === 'look') ? load() : undefined), [isPolled, mode]);
  const [refreshedAtStart] = useState(refreshes.value);
  useEffect(() => void (refreshes.value !== refreshedAtStart && load()), [refreshes.value]);

  const title = (
    <header class="key-title">
      <a class="back" href={link('keys', { q: new URLSearchParams(location.search).get('q') })} aria-label="Back to all keys">
        <Icon name="back" />
      </a>
      <h1>
        <KeyName of={name} />
      </h1>
      <CopyButton text={typed(name)} label="Copy the name" />
    </header>
  );
  // The editor keeps its place whatever happens to the key, so that no draft is lost.
  const edited = mode === 'edit' ? (shown ?? draftOf(name)?.start) : undefined;
  const visible = error?.status === 404 || error?.status === 403 ? null : shown;
  return (
    <>
      {title}
      {error?.status === 404 && !edited ? (
        <Empty icon="keys" title="This key does not exist">
          If it was deleted, you can restore it from <a href={link('history', { key: name })}>its history</a>.
        </Empty>
      ) : (
        error && <Failure error={error} retry={load} />
      )}
      {!shown && !error && !edited && <Loading what="the value" lines={8} />}
      {visible?.isLocal && <LocalData />}
      {visible && <Facts of={visible} />}
      {edited && (
        <Editor
          of={edited}
          close={(isWritten) => {
            setMode('look');
            if (isWritten) {
              void load();
            }
          }}
        />
      )}
      {visible && !edited && (
        <>
          <div class="actions">
            {mayWriteKey(name) && (
              <>
                <button type="button" onClick={() => whenUnlocked(() => setMode('edit'))}>
                  <Icon name="edit" /> Edit
                </button>
                <button type="button" onClick={() => whenUnlocked(() => setMode('delete'))}>
                  <Icon name="trash" /> Delete
                </button>
              </>
            )}
            <a class="button" href={link('history', { key: name })}>
              <Icon name="history" /> History
            </a>
          </div>
          <div class={error ? 'stale' : undefined}>
            <Value of={visible} />
          </div>
        </>
      )}
      {shown && mode === 'delete' && <DeleteDialog of={shown} close={() => setMode('look')} done={load} />}
    </>
  );
}

function Facts({ of }: { of: Shown }) {
  const remaining = of.lease?.remaining ?? null;
  const left = remaining === null ? null : remaining * 1_000 - Math.max(0, now.value - of.at);
  return (
    <dl class="facts">
      <Fact title="Size">{bytes(sizeOf(of.value))}</Fact>
      <Fact title="Modified">
        {of.modifiedAt !== null && `around ${time(of.modifiedAt)}, `}revision {of.modRevision}
      </Fact>
      <Fact title="Created">revision {of.createRevision}</Fact>
      <Fact title="Version">{count(of.version)}</Fact>
      {of.lease && (
        <Fact title="Lease">
          <a href={link('live/leases', { id: of.lease.id })}>
            <code>{of.lease.id}</code>
          </a>
          {left !== null && ` expires in ${span(left)}`}
        </Fact>
      )}
      {of.isWatched !== null && <Fact title="Watched by">{plural(of.isWatched, 'watcher')}</Fact>}
    </dl>
  );
}

const Fact = ({ title, children }: { title: string; children: ComponentChildren }) => (
  <div>
    <dt>{title}</dt>
    <dd>{children}</dd>
  </div>
);

function DeleteDialog({ of: latest, close, done }: { of: KeyValue; close: () => void; done: () => Promise<void> }) {
  // A poll that ends after the dialog has opened must not change what the user agrees to.
  const [of] = useState(latest);
  const [isBusy, setBusy] = useState(false);
  const [error, setError] = useState<ApiError | null>(null);
  const [newer, setNewer] = useState<KeyValue | null>(null);
  const press = async () => {
    const reviewed = newer ?? of;
    setError(null);
    setBusy(true);
    try {
      await remove('key', { key: keyed(of.key), ifRevision: reviewed.modRevision });
      tell(`Deleted ${printable(of.key)}.`, { label: 'Undo', run: () => void putBack(reviewed, done) });
    } catch (e) {
      const failure = explain(e);
      setBusy(false);
      if (failure.code !== 'conflict') {
        return setError(failure);
      }
      const { current } = failure.body as { current: KeyValue | null };
      if (current) {
        return setNewer(current);
      }
      tell('This key is already deleted.');
    }
    close();
    await done();
  };
  return (
    <Dialog title="Delete this key?" close={close} wide={newer !== null}>
      <p>
        <KeyName of={of.key} class="strong" />
      </p>
      <p>Watchers are notified immediately. You can restore it until the next compaction.</p>
      {newer && (
        <>
          <div class="notice warn" role="alert">
            <Icon name="warning" />
            <strong>This key changed at revision {newer.modRevision}, so it was not deleted.</strong>
          </div>
          <Diff before={of.value} after={newer.value} label="What changed" />
        </>
      )}
      {error && <Failure error={error} />}
      <footer>
        <button type="button" onClick={close}>
          Cancel
        </button>
        <Confirm question={newer?.modRevision ?? 0} isRisky isBusy={isBusy} press={press}>
          {newer ? 'Delete anyway' : 'Delete'}
        </Confirm>
      </footer>
    </Dialog>
  );
}
