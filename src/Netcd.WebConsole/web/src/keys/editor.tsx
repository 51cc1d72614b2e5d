import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { fromBase64, textToBase64, toBase64 } from '../api/bytes';
import type { KeyValue } from '../api/types';
import { bytes } from '../parts/format';
import { tell } from '../parts/notice';
import { protectEdits } from '../state/unsaved';
import { contentOf, indent, isJson } from './forms';
import { withLineEnds } from './line-ends';
import { WriteDialog } from './write';

interface Props {
  of: KeyValue;
  close: (isWritten: boolean) => void;
}

const MOST = 1_500_000;

/** Browsers take seconds to break the lines of longer texts. */
const LONG = 100_000;

interface Draft {
  start: KeyValue;
  text?: string;
  file?: Uint8Array;
  lease?: string;
}

/** Unfinished changes by key: who looks at something else meanwhile finds them again. */
const drafts = new Map<string, Draft>();
protectEdits(() => drafts.size > 0);

export const draftOf = (key: string): Draft | undefined => drafts.get(key);

/** Changes a value: as text where it is text, else by a file. Nothing is written before the difference was seen. */
export function Editor({ of, close }: Props) {
  const [draft] = useState(() => drafts.get(of.key));

  // If the key is read again meanwhile, the write must still conflict with the change that the user has not seen.
  const [start] = useState(draft?.start ?? of);
  const before = useMemo(() => contentOf(fromBase64(start.value)), [start]);
  const area = useRef<HTMLTextAreaElement>(null);
  const [file, setFile] = useState(draft?.file ?? null);
  const [lease, setLease] = useState(draft?.lease ?? start.lease?.id ?? '');
  const [next, setNext] = useState<string | null>(null);
  const [hint, setHint] = useState('');
  useLayoutEffect(() => area.current?.focus(), []);

  const keep = (edit: Partial<Draft>) => drafts.set(of.key, { ...drafts.get(of.key), start, ...edit });
  const end = (isWritten: boolean) => {
    drafts.delete(of.key);
    close(isWritten);
  };
  const check = () => {
    const text = area.current?.value ?? '';
    keep({ text });
    setHint(before.json && text.length < LONG && !isJson(text) ? 'This is no longer valid JSON.' : '');
  };
  const format = () => {
    if (isJson(area.current!.value)) {
      area.current!.value = indent(area.current!.value);
      check();
    } else {
      setHint('Only valid JSON can be formatted.');
    }
  };
  const review = () => {
    const value = file ? toBase64(file) : area.current ? textToBase64(withLineEnds(area.current.value, before.text!)) : start.value;
    if (value === start.value && (lease || null) === (start.lease?.id ?? null)) {
      tell('Nothing has changed.');
    } else {
      setNext(value);
    }
  };
  const pick = async (input: HTMLInputElement) => {
    const chosen = input.files?.[0];
    if (chosen && chosen.size > MOST) {
      tell(`${chosen.name} is ${bytes(chosen.size)}, but the default request limit is ${bytes(MOST)}.`);
    } else if (chosen) {
      const content = new Uint8Array(await chosen.arrayBuffer());
      keep({ file: content });
      setFile(content);
    }
  };
  return (
    <form
      class="editor"
      onSubmit={(e) => {
        e.preventDefault();
        review();
      }}
      onKeyDown={(e) => {
        if (e.key === 'Enter' && (e.ctrlKey || e.metaKey)) {
          e.preventDefault();
          review();
        } else if (e.key === 'Escape' && next === null && !drafts.has(of.key)) {
          end(false);
        }
      }}
    >
      {file ? (
        <p class="notice">The selected file ({bytes(file.length)}) will replace the value.</p>
      ) : before.text === null ? (
        <p class="notice">Binary value. Upload a file to replace it.</p>
      ) : (
        <textarea
          ref={area}
          wrap={before.text.length > LONG ? 'off' : 'soft'}
          aria-label="Value"
          defaultValue={draft?.text ?? before.text}
          spellcheck={false}
          dir="auto"
          onInput={check}
        />
      )}
      <p class="hint" role="status">
        {hint}
      </p>
      <div class="fields">
        <label>
          Lease
          <input
            value={lease}
            placeholder="none"
            pattern="[0-9a-fA-F]{1,16}"
            title="A hexadecimal lease ID"
            spellcheck={false}
            onInput={(e) => {
              keep({ lease: e.currentTarget.value.trim() });
              setLease(e.currentTarget.value.trim());
            }}
          />
        </label>
        <label class="button">
          Upload file…
          <input type="file" class="hidden" onChange={(e) => pick(e.currentTarget)} />
        </label>
        {before.json && !file && (
          <button type="button" onClick={format}>
            Format
          </button>
        )}
        <span class="spring" />
        <button type="button" onClick={() => end(false)}>
          Cancel
        </button>
        <button type="submit" class="primary">
          Review the change
        </button>
      </div>
      {next !== null && (
        <WriteDialog title="Write this change?" current={start} next={{ key: of.key, value: next, lease: lease || null }} close={() => setNext(null)} done={() => end(true)} />
      )}
    </form>
  );
}
