import { useEffect, useState } from 'preact/hooks';
import { sizeOf } from '../api/bytes';
import { get, keyed, refreshes } from '../api/client';
import type { Leaf, Level } from '../api/types';
import { Table } from '../live/table';
import { CopyButton } from '../parts/copy';
import { bytes, count, plural } from '../parts/format';
import { Loaded, LocalData } from '../parts/freshness';
import { Icon } from '../parts/icon';
import { kindOf } from '../parts/kubernetes';
import { glimpse, KeyName, printableText, typed } from '../parts/name';
import { isSecret } from '../parts/secret';
import { mayWriteAll, mayWriteSome } from '../state/access';
import { usePolled } from '../state/polled';
import { link } from '../state/route';
import { whenUnlocked } from '../state/session';
import { DeletePrefix, ExportButton } from './prefix-actions';

const PAGE = 50;

type Values = ReadonlyMap<string, Leaf>;

/** Shows the contents of a folder and the actions for all of its keys. */
export function FolderDetail({ prefix, create }: { prefix: string; create: () => void }) {
  // Holds the last entry of each earlier page.
  const [pages, setPages] = useState<string[]>([]);
  const [deletions, setDeletions] = useState(0);
  const [isDeleting, setDeleting] = useState(false);
  const deleted = () => {
    setDeleting(false);
    setPages([]);
    setDeletions(deletions + 1);
  };
  return (
    <>
      <header class="key-title">
        <a class="back" href={link('keys')} aria-label="Back to all keys">
          <Icon name="back" />
        </a>
        <h1>
          <KeyName of={prefix} />
        </h1>
        <CopyButton text={typed(prefix)} label="Copy the name" />
      </header>
      <div class="actions folder">
        {mayWriteSome(prefix) && (
          <button type="button" onClick={() => whenUnlocked(create)}>
            <Icon name="plus" /> New key here
          </button>
        )}
        <a class="button" href={link('live', { prefix })}>
          <Icon name="live" /> Watch
        </a>
        <a class="button" href={link('history', { prefix })}>
          <Icon name="restore" /> Deleted keys
        </a>
        <ExportButton prefix={prefix} />
        {mayWriteAll(prefix) && (
          <button type="button" onClick={() => whenUnlocked(() => setDeleting(true))}>
            <Icon name="trash" /> Delete all
          </button>
        )}
      </div>
      <Listing key={`${deletions} ${pages.length} ${refreshes.value}`} prefix={prefix} pages={pages} turn={setPages} />
      {isDeleting && <DeletePrefix prefix={prefix} close={() => setDeleting(false)} done={deleted} />}
    </>
  );
}

function Listing({ prefix, pages, turn }: { prefix: string; pages: string[]; turn: (pages: string[]) => void }) {
  const query = { prefix: keyed(prefix), after: keyed(pages.at(-1)), limit: PAGE };
  const polled = usePolled<Level>(15_000, 'keys', query);
  const [values, setValues] = useState<Values>(new Map());

  // Values can be large, so they are read again only after a key has changed.
  const isOutdated = polled.data?.entries.some((e) => !e.isPrefix && values.get(e.key)?.modRevision !== e.modRevision);
  useEffect(() => {
    if (isOutdated) {
      get<Level>('keys', { ...query, values: 1 }).then(
        (level) => setValues(new Map(level.entries.flatMap((e) => (e.isPrefix ? [] : [[e.key, e]])))),
        () => setValues(new Map()),
      );
    }
  }, [polled.data]);
  return (
    <Loaded of={polled} what="the folder">
      {(level) => (
        <>
          {level.isLocal && <LocalData />}
          <p class="hint above" title={`As of revision ${level.revision}`}>
            {plural(level.total, 'key')} in total
            {level.isComplete === false && ' · the list is incomplete'}
          </p>
          {level.entries.length > 0 && <Entries prefix={prefix} of={level.entries} values={values} />}
          <p class="rest">
            {pages.length > 0 && (
              <button type="button" onClick={() => turn(pages.slice(0, -1))}>
                Previous page
              </button>
            )}
            {level.next && (
              <button type="button" onClick={() => turn([...pages, level.next!])}>
                Next page
              </button>
            )}
          </p>
        </>
      )}
    </Loaded>
  );
}

const preview = (start: string | null | undefined) =>
  typeof start === 'string' ? (
    <code class="preview">{isSecret(start) ? '(Secret)' : printableText(kindOf(start) ?? glimpse(start))}</code>
  ) : null;

const size = (length: number | null | undefined) => (typeof length === 'number' ? bytes(length) : null);

const Entries = ({ prefix, of, values }: { prefix: string; of: Level['entries']; values: Values }) => (
  <Table
    label="Folder contents"
    rows={of}
    id={(entry) => entry.key + entry.isPrefix}
    columns={[
      {
        title: 'Name',
        of: (entry) => (
          <a href={link('keys', entry.isPrefix ? { prefix: entry.key } : { key: entry.key })}>
            <KeyName of={entry.key} skip={sizeOf(prefix)} />
          </a>
        ),
      },
      { title: 'Value', of: (entry) => preview(values.get(entry.key)?.valueStart), isWide: true },
      { title: 'Size', of: (entry) => size(values.get(entry.key)?.size), isFigure: true },
      { title: 'Keys', of: (entry) => (entry.isPrefix ? count(entry.count) : null), isFigure: true },
      { title: 'Version', of: (entry) => (entry.isPrefix ? null : count(entry.version)), isFigure: true },
      { title: 'Revision', of: (entry) => (entry.isPrefix ? null : entry.modRevision), isFigure: true },
      {
        title: 'Lease',
        of: (entry) =>
          entry.isPrefix || !entry.lease ? null : (
            <a href={link('live/leases', { id: entry.lease })}>
              <code>{entry.lease}</code>
            </a>
          ),
        isFigure: true,
      },
    ]}
  />
);
