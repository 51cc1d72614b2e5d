import { diffLines } from 'diff';
import { useMemo, useState } from 'preact/hooks';
import { contentOf, hexdump, indent } from '../keys/forms';
import { fromBase64 } from '../api/bytes';
import { DiffLine } from './diff-line';
import { count, plural } from './format';
import { useReadable } from './kubernetes';
import { Loading } from './notice';
import { Masked } from './secret';

const AROUND = 3;
const LONGEST = 400;
const TIMEOUT_MS = 800;

interface Line {
  kind: 'same' | 'old' | 'new';
  text: string;
  /** Where the line is in the old and in the new text. */
  old: number | null;
  new: number | null;
  /** The same line in its other version, so that the words that differ stand out. */
  other?: string | undefined;
}

/** Compares JSON with line breaks, text as it is, and other bytes as a hex dump. */
function compare(before: string, after: string): Line[] {
  const [a, b] = [contentOf(fromBase64(before)), contentOf(fromBase64(after))];
  if (a.text === null || b.text === null) {
    return compareInPlace(hexdump(a.bytes), hexdump(b.bytes));
  }
  if ((a.json || a.text === '') && (b.json || b.text === '')) {
    const [old, now] = [indent(a.text), indent(b.text)];
    if (old !== now) {
      return compareText(old, now);
    }
  }
  return compareText(a.text, b.text);
}

/** Compares the lines that have the same number. This is fast for any input and misses no difference. */
function compareInPlace(before: string, after: string): Line[] {
  const [old, now] = [before ? before.split('\n') : [], after ? after.split('\n') : []];
  const lines: Line[] = [];
  for (let i = 0; i < Math.max(old.length, now.length); i++) {
    const [a, b] = [old[i], now[i]];
    if (a === b) {
      lines.push({ kind: 'same', text: a!, old: i + 1, new: i + 1 });
      continue;
    }
    if (a !== undefined) {
      lines.push({ kind: 'old', text: a, old: i + 1, new: null, other: b });
    }
    if (b !== undefined) {
      lines.push({ kind: 'new', text: b, old: null, new: i + 1, other: a });
    }
  }
  return lines;
}

function compareText(before: string, after: string): Line[] {
  const changes = diffLines(before && before + '\n', after && after + '\n', { timeout: TIMEOUT_MS });
  if (!changes) {
    return compareInPlace(before, after);
  }
  const lines: Line[] = [];
  let old = 1;
  let now = 1;
  changes.forEach((change, at) => {
    const kind = change.added ? 'new' : change.removed ? 'old' : 'same';
    const partner = change.added ? changes[at - 1] : changes[at + 1];
    const isPaired = change.added ? partner?.removed : change.removed && partner?.added;
    const others = isPaired ? linesOf(partner!.value) : [];
    linesOf(change.value).forEach((text, i) => {
      const [oldNumber, newNumber] = [kind === 'new' ? null : old++, kind === 'old' ? null : now++];
      lines.push({ kind, text, old: oldNumber, new: newNumber, other: others[i] });
    });
  });
  return lines;
}

const linesOf = (text: string): string[] => text.replace(/\n$/, '').split('\n');

/** Lines near a change; a number stands for as many lines that are the same. */
function fold(lines: Line[]): (Line | number)[] {
  const isNear = new Uint8Array(lines.length);
  lines.forEach((line, i) => {
    if (line.kind !== 'same') {
      isNear.fill(1, Math.max(0, i - AROUND), i + AROUND + 1);
    }
  });
  const out: (Line | number)[] = [];
  lines.forEach((line, i) => {
    if (isNear[i]) {
      out.push(line);
    } else if (typeof out.at(-1) === 'number') {
      (out[out.length - 1] as number)++;
    } else {
      out.push(1);
    }
  });
  return out;
}

const SIGNS = { same: ' ', old: '−', new: '+' } as const;
const SAID = { same: '', old: 'removed: ', new: 'added: ' } as const;

interface Props {
  before: string;
  after: string;
  label: string;
}

/** Shows the change from one base64 value to another. */
export const Diff = (props: Props) =>
  props.before === props.after ? (
    <p class="hint">Both values are the same.</p>
  ) : (
    <Masked values={[props.before, props.after]}>
      <Readable {...props} />
    </Masked>
  );

function Readable({ before, after, label }: Props) {
  const values = useReadable(before, after);
  return values ? <Lines before={values[0]} after={values[1]} label={label} /> : <Loading what="the object" />;
}

function Lines({ before, after, label }: Props) {
  const [limit, setLimit] = useState(LONGEST);
  const [isWhole, setWhole] = useState(false);
  const all = useMemo(() => compare(before, after), [before, after]);
  const lines = useMemo(() => (isWhole ? all : fold(all)), [all, isWhole]);
  const changed = lines.slice(limit).filter((line) => typeof line !== 'number' && line.kind !== 'same').length;
  return (
    <>
      <div class="diff" role="region" aria-label={label} tabIndex={0}>
        {lines.slice(0, limit).map((line, i) =>
          typeof line === 'number' ? (
            <button type="button" key={i} class="gap" title="Show the whole text" onClick={() => setWhole(true)}>
              {plural(line, 'unchanged line')}
            </button>
          ) : (
            <div key={i} class={line.kind}>
              <span class="at" aria-hidden="true">
                {line.old}
              </span>
              <span class="at" aria-hidden="true">
                {line.new}
              </span>
              <span class="sign" aria-hidden="true">
                {SIGNS[line.kind]}
              </span>
              <span class="hidden">{SAID[line.kind]}</span>
              <bdi dir="auto">
                <DiffLine text={line.text} other={line.other} isChanged={line.kind !== 'same'} />
              </bdi>
            </div>
          ),
        )}
      </div>
      {lines.length > limit && (
        <p class="rest">
          {plural(lines.length - limit, 'more line')}, including {count(changed)} with changes.
          <button type="button" onClick={() => setLimit(limit * 4)}>
            Show more
          </button>
        </p>
      )}
    </>
  );
}
