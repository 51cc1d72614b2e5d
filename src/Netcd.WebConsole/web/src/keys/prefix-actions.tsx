import { useEffect, useState } from 'preact/hooks';
import { fromBase64, textOf } from '../api/bytes';
import { type ApiError, explain, get, keyed, remove } from '../api/client';
import type { ExportPage, Level } from '../api/types';
import { Dialog } from '../parts/dialog';
import { download } from '../parts/download';
import { plural } from '../parts/format';
import { Icon } from '../parts/icon';
import { KeyName, printable } from '../parts/name';
import { Failure, Loading, tell } from '../parts/notice';

/** Downloads all keys with a prefix as of one revision. If a page fails, no file is saved. */
async function exportPrefix(prefix: string): Promise<void> {
  const parts: string[] = [];
  let page = null as ExportPage | null;
  let total = 0;
  let isLocal = false;
  do {
    const query: Parameters<typeof get>[1] = {
      prefix: keyed(prefix),
      after: keyed(page?.next),
      revision: page?.revision,
    };
    page = await get<ExportPage>('export', query);
    parts.push(page.keys.map((key) => (total++ > 0 ? ',\n' : '\n') + JSON.stringify(key)).join(''));
    isLocal ||= page.isLocal;
  } while (page.next);
  const head = `{"prefix":"${prefix}","revision":${page.revision},"isLocal":${isLocal},"keys":[`;
  const name =
    printable(prefix)
      .match(/[\w.-]+/g)
      ?.join('-') ?? 'keys';
  download([head, ...parts, '\n]}\n'], `${name}-${page.revision}.json`);
  tell(`Exported ${plural(total, 'key')} at revision ${page.revision}${isLocal ? ' from local data' : ''}.`);
}

export function ExportButton({ prefix }: { prefix: string }) {
  const [isBusy, setBusy] = useState(false);
  const press = async () => {
    setBusy(true);
    await exportPrefix(prefix).catch((e) => tell(`The export failed: ${explain(e).message}`));
    setBusy(false);
  };
  return (
    <button type="button" disabled={isBusy} onClick={press}>
      <Icon name="download" /> {isBusy ? 'Exporting…' : 'Export'}
    </button>
  );
}

interface Props {
  prefix: string;
  close: () => void;
  done: () => void;
}

/** Deletes a prefix after the user has typed it, unless a key was written since the count was shown. */
export function DeletePrefix({ prefix, close, done }: Props) {
  const [level, setLevel] = useState<Level | null>(null);
  const [error, setError] = useState<ApiError | null>(null);
  const [typed, setTyped] = useState('');
  const isConfirmed = typed === printable(prefix) || typed === textOf(fromBase64(prefix));
  const review = () =>
    get<Level>('keys', { prefix: keyed(prefix), limit: 1 }).then(setLevel, (e) => setError(explain(e)));
  useEffect(() => void review(), []);
  const submit = async (event: SubmitEvent) => {
    event.preventDefault();
    setTyped('');
    try {
      const query = { prefix: keyed(prefix), ifRevision: level!.revision };
      tell(`Deleted ${plural((await remove<{ deleted: number }>('keys', query)).deleted, 'key')}.`);
      done();
    } catch (e) {
      await review();
      setError(explain(e));
    }
  };
  return (
    <Dialog title="Delete all keys with this prefix?" close={close}>
      <form class="stacked" onSubmit={submit}>
        {error && <Failure error={error} />}
        {level ? (
          <p>
            This deletes <strong>{plural(level.total, 'key')}</strong> starting with{' '}
            <KeyName of={prefix} class="strong" />, including those in subfolders. You can restore them until the next
            compaction.
          </p>
        ) : (
          !error && <Loading what="the number of keys" lines={2} />
        )}
        <label>
          Type the prefix to confirm
          <input
            value={typed}
            autofocus
            autocomplete="off"
            spellcheck={false}
            onInput={(e) => setTyped(e.currentTarget.value)}
          />
        </label>
        <footer>
          <button type="button" onClick={close}>
            Cancel
          </button>
          <button type="submit" class="danger" disabled={!level || !isConfirmed}>
            Delete {level && plural(level.total, 'key')}
          </button>
        </footer>
      </form>
    </Dialog>
  );
}
