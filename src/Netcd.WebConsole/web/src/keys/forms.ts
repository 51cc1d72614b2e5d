import { textOf } from '../api/bytes';
import type { KeyValue } from '../api/types';

/** Ways to look at a value. */
export type Form = 'object' | 'json' | 'yaml' | 'text' | 'hex';

export const TITLES: { [form in Form]: string } = { object: 'Object', json: 'JSON', yaml: 'YAML', text: 'Text', hex: 'Hex' };

export interface Content {
  bytes: Uint8Array<ArrayBuffer>;
  text: string | null;
  /** The value when it is a JSON object or array. */
  json: object | undefined;
}

/** Control characters that texts do not contain. A small binary number is valid UTF-8, but consists mostly of these. */
const BINARY = /[\0-\x06\x0e-\x1a\x1c-\x1f]/;

const LONG_NUMBER = /\d{16}/;

/** Integers of 64 bits, such as ids, keep their last digits. */
function keepDigits(_: string, value: unknown, context?: { source?: string }): unknown {
  return typeof value === 'number' && !Number.isSafeInteger(value) && /^-?\d+$/.test(context?.source ?? '') ? BigInt(context!.source!) : value;
}

function parse(text: string): object | undefined {
  try {
    return /^\s*[{[]/.test(text) ? ((LONG_NUMBER.test(text) ? JSON.parse(text, keepDigits) : JSON.parse(text)) as object) : undefined;
  } catch {
    return undefined; // looks like JSON and is none: plain text
  }
}

/** Whether a text is a JSON object or array. */
export const isJson = (text: string): boolean => parse(text) !== undefined;

export function contentOf(bytes: Uint8Array<ArrayBuffer>): Content {
  const decoded = textOf(bytes);
  const text = decoded !== null && BINARY.test(decoded) ? null : decoded;
  return { bytes, text, json: text === null ? undefined : parse(text) };
}

/** The forms that a value has, the most telling first. */
export function formsOf(content: Content, decoded: KeyValue['decoded']): Form[] {
  return [...(decoded ? (['object'] as const) : []), ...(content.json ? (['json', 'yaml'] as const) : []), ...(content.text !== null ? (['text'] as const) : []), 'hex'];
}

const ROW = 16;

/** As hexdump -C: offset, bytes, characters. It ends soon after `enough` characters. */
export function hexdump(bytes: Uint8Array, enough = Infinity): string {
  const lines: string[] = [];
  for (let at = 0; at < bytes.length && at * 5 < enough; at += ROW) {
    const row = [...bytes.subarray(at, at + ROW)];
    const digits = row.map((b) => b.toString(16).padStart(2, '0'));
    const chars = row.map((b) => (b >= 32 && b < 127 ? String.fromCharCode(b) : '.')).join('');
    lines.push(`${at.toString(16).padStart(8, '0')}  ${digits.slice(0, 8).join(' ').padEnd(23)}  ${digits.slice(8).join(' ').padEnd(23)}  ${chars}`);
  }
  return lines.join('\n');
}

/** JSON with line breaks and nothing else changed: numbers keep their digits, names their order. It ends soon after `enough` characters. */
export function indent(json: string, enough = Infinity): string {
  const out: string[] = [];
  let length = 0;
  let depth = 0;
  let start = 0; // of what is not yet in `out`
  const breakAt = (end: number) => {
    out.push(json.slice(start, end).trim(), '\n', '  '.repeat(depth));
    length += end - start + depth * 2;
    start = end;
  };
  for (let i = 0; i < json.length && length < enough; i++) {
    switch (json[i]) {
      case '"':
        for (i++; i < json.length && json[i] !== '"'; i++) {
          if (json[i] === '\\') {
            i++;
          }
        }
        break;
      case '{':
      case '[': {
        const rest = /\s*[}\]]/y;
        rest.lastIndex = i + 1;
        if (rest.test(json)) {
          out.push(json.slice(start, i + 1).trim(), json[rest.lastIndex - 1]!);
          start = rest.lastIndex;
          i = start - 1;
        } else {
          depth++;
          breakAt(i + 1);
        }
        break;
      }
      case '}':
      case ']':
        depth--;
        breakAt(i);
        break;
      case ',':
        breakAt(i + 1);
        break;
      case ':':
        out.push(json.slice(start, i).trim(), ': ');
        start = i + 1;
        break;
    }
  }
  if (length < enough) {
    out.push(json.slice(start).trim());
  }
  return out.join('');
}
