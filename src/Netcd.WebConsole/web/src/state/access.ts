import { computed } from '@preact/signals';
import { mayWrite, session } from './session';

// The functions take base64. They compare strings with one character for each byte, which sort as keys do.

/** Sorts after every key, because no byte is this large. */
const LAST = '\u0100';

const ranges = computed(() =>
  (mayWrite.value ? session.value!.writable : []).map(({ start, end }) => ({
    start: atob(start),
    end: end === null ? LAST : atob(end),
  })),
);

/** Returns the first key after all those that start with a prefix. */
function endOf(prefix: string): string {
  const stem = prefix.replace(/\xff+$/, '');
  return stem ? stem.slice(0, -1) + String.fromCharCode(stem.charCodeAt(stem.length - 1) + 1) : LAST;
}

export function mayWriteKey(key: string): boolean {
  const name = atob(key);
  return ranges.value.some(({ start, end }) => start <= name && name < end);
}

/** Returns whether the user may write at least one key with a prefix. */
export function mayWriteSome(prefix: string): boolean {
  const first = atob(prefix);
  return ranges.value.some(({ start, end }) => start < endOf(first) && first < end);
}

/** Returns whether the user may write all keys with a prefix. */
export function mayWriteAll(prefix: string): boolean {
  const first = atob(prefix);
  return ranges.value.some(({ start, end }) => start <= first && endOf(first) <= end);
}
