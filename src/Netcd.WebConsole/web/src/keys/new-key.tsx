import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { fromBase64, textOf, textToBase64 } from '../api/bytes';
import { ApiError, explain, put } from '../api/client';
import { Dialog } from '../parts/dialog';
import { Failure, tell } from '../parts/notice';
import { go, link } from '../state/route';
import { useProtectedEdits } from '../state/unsaved';
import { refresh } from './tree';

/** Makes a key, which must not exist yet. */
export function NewKey({ prefix, close }: { prefix: string; close: () => void }) {
  const [error, setError] = useState<ApiError | null>(null);
  const [isEdited, setEdited] = useState(false);
  const name = useRef<HTMLInputElement>(null);
  useProtectedEdits(isEdited);

  // A browser puts the cursor before a default value, but the name continues the prefix.
  useLayoutEffect(() => name.current?.setSelectionRange(name.current.value.length, name.current.value.length), []);
  const submit = async (event: SubmitEvent) => {
    event.preventDefault();
    const form = new FormData(event.currentTarget as HTMLFormElement);
    const key = textToBase64(String(form.get('key')));
    try {
      await put('key', { key, value: textToBase64(String(form.get('value')).replaceAll('\r\n', '\n')), ifRevision: 0, lease: String(form.get('lease')).trim() || null });
      tell('Key created.');
      close();
      await refresh();
      go(link('keys', { key }));
    } catch (e) {
      const failure = explain(e);
      setError(failure.code === 'conflict' ? new ApiError(409, 'conflict', 'This key already exists.', 'Choose another name, or edit the existing key.') : failure);
    }
  };
  return (
    <Dialog title="New key" close={close}>
      <form class="stacked" onSubmit={submit} onInput={() => setEdited(true)}>
        {error && <Failure error={error} />}
        <label>
          Name
          <input
            ref={name}
            name="key"
            defaultValue={textOf(fromBase64(prefix)) ?? ''}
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
          <textarea name="value" rows={8} spellcheck={false} dir="auto" />
        </label>
        <label>
          Lease
          <input name="lease" placeholder="none" pattern="[0-9a-fA-F]{1,16}" title="A hexadecimal lease ID" spellcheck={false} />
        </label>
        <footer>
          <button type="button" onClick={close}>
            Cancel
          </button>
          <button type="submit" class="primary">
            Create
          </button>
        </footer>
      </form>
    </Dialog>
  );
}
