import { diffChars, diffWordsWithSpace } from 'diff';
import { useMemo, useState } from 'preact/hooks';
import { count } from './format';
import { printableText, visible } from './name';

/** A part of a line that is longer than this is shortened until the user expands it. */
const LONG = 2_000;
const CONTEXT = 60;
const MAX_EDITS = 100;

interface Part {
  text: string;
  isChanged: boolean;
}

/** Splits a line into the parts that it shares with its other version and the parts that differ. */
function split(text: string, other: string): Part[] {
  if (Math.max(text.length, other.length) <= LONG) {
    return partsOf(diffWordsWithSpace(other, text, { maxEditLength: MAX_EDITS }), text);
  }
  const shorter = Math.min(text.length, other.length);
  let head = 0;
  let tail = 0;
  while (head < shorter && text[head] === other[head]) {
    head++;
  }
  while (head + tail < shorter && text[text.length - 1 - tail] === other[other.length - 1 - tail]) {
    tail++;
  }
  const [middle, otherMiddle] = [text.slice(head, text.length - tail), other.slice(head, other.length - tail)];
  return [
    { text: text.slice(0, head), isChanged: false },
    ...partsOf(diffChars(otherMiddle, middle, { maxEditLength: MAX_EDITS }), middle),
    { text: text.slice(text.length - tail), isChanged: false },
  ];
}

/** If the comparison was too expensive, the whole text counts as changed. */
function partsOf(changes: ReturnType<typeof diffChars> | undefined, text: string): Part[] {
  const parts = changes?.filter((c) => !c.removed).map((c) => ({ text: c.value, isChanged: c.added }));
  return parts ?? [{ text, isChanged: true }];
}

function Piece({ text, isChanged, isMarked, isLong }: Part & { isMarked: boolean; isLong: boolean }) {
  const [isExpanded, setExpanded] = useState(false);
  const kept = isChanged ? LONG / 2 : CONTEXT;
  const show = (part: string) => (isMarked ? <mark>{printableText(part)}</mark> : visible(part));
  if (isExpanded || !isLong || text.length <= 3 * kept) {
    return <>{show(text)}</>;
  }
  return (
    <>
      {show(text.slice(0, kept))}
      <button type="button" class="plain omitted" onClick={() => setExpanded(true)}>
        {count(text.length - 2 * kept)} {isChanged ? 'more changed' : 'unchanged'} characters
      </button>
      {show(text.slice(-kept))}
    </>
  );
}

/** Shows one line of a diff. A long line is shortened around its changes, so that every change stays in view. */
export function DiffLine({ text, other, isChanged }: Part & { other: string | undefined }) {
  const parts = useMemo(() => (other === undefined ? [{ text, isChanged }] : split(text, other)), [text, other]);
  return (
    <>
      {parts.map((part, i) => (
        <Piece key={i} {...part} isMarked={part.isChanged && other !== undefined} isLong={text.length > LONG} />
      ))}
    </>
  );
}
