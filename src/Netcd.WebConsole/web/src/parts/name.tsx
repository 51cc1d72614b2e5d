import { fromBase64, textOf, textToBase64, toBase64 } from '../api/bytes';

// What a reader cannot see, or what changes the direction of what follows: shown as escapes. Joiners stay, emoji need them.
const HIDDEN = /[\u0000-\u001f\u007f-\u009f\u00ad\u061c\u200b\u200e\u200f\u2028-\u202e\u2060-\u2069\ufeff\ufff9-\ufffb]/u;

// In one line, a reader cannot count spaces, see them at either end, or tell them from other blank characters.
const BLANK = /[\u00a0\u1680\u2000-\u200a\u202f\u205f\u3000]|^ | $|(?<= ) | (?= )/u;
const UNCLEAR = new RegExp(`(${HIDDEN.source}|${BLANK.source})`, 'u');
const NOT_ASCII = new RegExp(`([^ -~]|${BLANK.source})`, 'u');

// A text of several lines keeps its layout.
const HIDDEN_IN_TEXT = new RegExp(`((?![\\t\\n\\r])${HIDDEN.source})`, 'u');
const KNOWN: Record<string, string> = { '\t': '\\t', '\n': '\\n', '\r': '\\r' };

interface Piece {
  text: string;
  isEscape: boolean;
}

const hex = (code: number): string => (code < 256 ? `\\x${code.toString(16).padStart(2, '0')}` : `\\u${code.toString(16).padStart(4, '0')}`);

const escape = (char: string): string => KNOWN[char] ?? hex(char.codePointAt(0)!);

/** Splits a text at the characters that a pattern captures, and escapes those. */
const split = (text: string, pattern: RegExp): Piece[] =>
  text
    .split(pattern)
    .map((part, i) => (i % 2 === 1 ? { text: escape(part), isEscape: true } : { text: part, isEscape: false }))
    .filter((piece) => piece.text !== '');

function pieces(bytes: Uint8Array): Piece[] {
  const text = textOf(bytes);
  return text === null ? split(atob(toBase64(bytes)), NOT_ASCII) : split(text, UNCLEAR);
}

const join = (all: Piece[]): string => all.map((p) => p.text).join('');

const render = (all: Piece[]) => all.map((p) => (p.isEscape ? <span class="escape">{p.text}</span> : p.text));

/** The bytes as one line of plain text: what has no visible form is an escape. */
export const printable = (base64: string): string => join(pieces(fromBase64(base64)));

/** A key as a user would type or paste it. Only a key that is not text needs escapes for that. */
export const typed = (base64: string): string => textOf(fromBase64(base64)) ?? printable(base64);

/** Renders a text of several lines, with escapes for the characters that have no visible form. */
export const visible = (text: string) => render(split(text, HIDDEN_IN_TEXT));

/** Replaces the characters of a string that have no visible form with escapes. */
export const printableText = (text: string): string =>
  text.replace(new RegExp(HIDDEN, 'gu'), escape);

/** The beginning of a value as one line. */
export function glimpse(base64: string): string {
  const bytes = fromBase64(base64.slice(0, 400));
  const isCut = base64.length > 400;
  try {
    // With `stream` a character that was cut in two is left out.
    const text = new TextDecoder('utf-8', { fatal: true }).decode(bytes, { stream: isCut });
    const lines = text.split(/\r?\n/);
    const filled = lines.map((part) => part.trim()).filter((part) => part !== '');
    const line = filled.length > 1 ? filled.join(' ') : text;
    return join(split(line, UNCLEAR)) + (isCut ? ' …' : '');
  } catch {
    return printable(base64.slice(0, 120));
  }
}

/** A key, or what follows its first `skip` bytes: text, never markup, and its direction ends with it. */
export function KeyName({ of, skip = 0, class: name }: { of: string; skip?: number; class?: string }) {
  const shown = pieces(fromBase64(of).subarray(skip));
  return (
    <bdi dir="auto" class={name}>
      {shown.length === 0 ? <span class="escape">(empty)</span> : render(shown)}
    </bdi>
  );
}

/** The name of a lock, a user or a role, shown like that of a key. */
export const Name = ({ of }: { of: string }) => <KeyName of={textToBase64(of)} />;
