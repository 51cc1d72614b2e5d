import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { fromBase64, textOf, textToBase64 } from '../api/bytes';
import { ApiError, explain } from '../api/client';
import { Dialog } from '../parts/dialog';
import { KeyName } from '../parts/name';
import { Failure, tell } from '../parts/notice';
import { go, link } from '../state/route';
import { protectEdits } from '../state/unsaved';
import { save } from './save';
import { refresh } from './tree';

interface Draft {
  /** The start of the key that a text field cannot hold, as base64. */
  folder: string;
  name: string;
  value: string;
  lease: string;
}

/** Outlasts the dialog, which Esc and the browser's Back button close without asking. */
let draft: Draft | null = null;
protectEdits(() => draft !== null);

function blank(prefix: string): Draft {
  const text = textOf(fromBase64(prefix));
  const canBeTyped = text !== null && !/[\r\n]/.test(text);
  return { folder: canBeTyped ? '' : prefix, name: canBeTyped ? text : '', value: '', lease: '' };
}

/** Makes a key, which must not exist yet. */
export function NewKey({ prefix, close }: { prefix: string; close: () => void }) {
  const [error, setError] = useState<ApiError | null>(null);
  const [isBusy, setBusy] = useState(false);
  const [resumed] = useState(draft);
  const [start] = useState(resumed ?? blank(prefix));
  const name = useRef<HTMLInputElement>(null);

  // A browser puts the cursor before a default value, but the name continues the prefix.
  useLayoutEffect(() => name.current?.setSelectionRange(name.current.value.length, name.current.value.length), []);
  const read = (event: Event): Draft => {
    const form = new FormData(event.currentTarget as HTMLFormElement);
    const value = String(form.get('value')).replaceAll('\r\n', '\n');
    return { folder: start.folder, name: String(form.get('key')), value, lease: String(form.get('lease')).trim() };
  };
  const discard = () => {
    draft = null;
    close();
  };
  const submit = async (event: SubmitEvent) => {
    event.preventDefault();
    const typed = read(event);
    const key = btoa(atob(typed.folder) + atob(textToBase64(typed.name)));
    setBusy(true);
    try {
      const { isNew } = await save({ key, value: textToBase64(typed.value), lease: typed.lease || null }, 0);
      tell(isNew ? 'Key created.' : 'The key is already saved with this value.');
      discard();
      await refresh();
      go(link('keys', { key }));
    } catch (e) {
      const failure = explain(e);
      setBusy(false);
      setError(failure.code === 'conflict' ? new ApiError(409, 'conflict', 'This key already exists.', 'Choose another name, or edit the existing key.') : failure);
    }
  };
  return (
    <Dialog title="New key" close={close}>
      <form class="stacked" onSubmit={submit} onInput={(e) => (draft = read(e))}>
        {resumed && <p class="hint">This is your unsaved draft. Cancel discards it.</p>}
        {start.folder && (
          <p>
            The name follows <KeyName of={start.folder} class="strong" />
          </p>
        )}
        {error && <Failure error={error} />}
        <label>
          Name
          <input
            ref={name}
            name="key"
            defaultValue={start.name}
            required
            autofocus
            autocapitalize="off"
            autocomplete="off"
            spellcheck={false}
            dir="auto"
          />
        </label>
        <label>
          Value
          <textarea name="value" defaultValue={start.value} rows={8} spellcheck={false} dir="auto" />
        </label>
        <label>
          Lease
          <input name="lease" defaultValue={start.lease} placeholder="none" pattern="[0-9a-fA-F]{1,16}" title="A hexadecimal lease ID" spellcheck={false} />
        </label>
        <footer>
          <button type="button" onClick={discard}>
            Cancel
          </button>
          <button type="submit" class="primary" disabled={isBusy}>
            Create
          </button>
        </footer>
      </form>
    </Dialog>
  );
}
