import { computed, signal } from '@preact/signals';
import { fromBase64, sizeOf, toBase64 } from '../api/bytes';
import { ApiError, explain, get, keyed } from '../api/client';
import type { Folder, Leaf, Level } from '../api/types';

// The keys as a tree, of which only the levels are loaded that somebody has opened, and each by pages: millions of keys cost no more than what is seen.

interface Branch {
  entries: (Folder | Leaf)[];
  /** An entry of a page that is not loaded yet, which the address names: it stands first until its page comes. */
  early?: Folder | Leaf | undefined;
  next: string | null;
  isLoading: boolean;
  error: ApiError | null;
}

/** A line of the tree as it is shown. */
export type Row = { id: string; depth: number; parent: string; position: number; siblings: number } & (
  { kind: 'folder'; entry: Folder; isOpen: boolean } | { kind: 'key'; entry: Leaf } | { kind: 'more' } | { kind: 'loading' } | { kind: 'error'; error: ApiError }
);

/** The first page is small: in a level of folders each costs the server a count. */
const FIRST_PAGE = 50;
const PAGE = 100;
const DEEPEST_CHAIN = 12;
const SLASH = 47;

const branches = signal<ReadonlyMap<string, Branch>>(new Map());
const open = signal<ReadonlySet<string>>(new Set(['']));
const pending = new Map<string, Promise<void>>();
let generation = 0;

export const rows = computed(() => {
  const found: Row[] = [];
  const add = (prefix: string, depth: number): void => {
    const branch = branches.value.get(prefix);
    const siblings = branch?.next ? -1 : (branch?.entries.length ?? 0); // in ARIA -1 says: not known
    const entries = [...(branch?.early ? [branch.early] : []), ...(branch?.entries ?? [])];
    entries.forEach((entry, i) => {
      const place = { id: (entry.isPrefix ? 'f' : 'k') + entry.key, depth, parent: prefix, position: i + 1, siblings };
      if (!entry.isPrefix) {
        found.push({ ...place, kind: 'key', entry });
        return;
      }
      const isOpen = open.value.has(entry.key);
      found.push({ ...place, kind: 'folder', entry, isOpen });
      if (isOpen) {
        add(entry.key, depth + 1);
      }
    });
    const place = { depth, parent: prefix, position: (branch?.entries.length ?? 0) + 1, siblings };
    if (branch?.error) {
      found.push({ ...place, id: 'e' + prefix, kind: 'error', error: branch.error });
    } else if (!branch || branch.isLoading) {
      found.push({ ...place, id: 'l' + prefix, kind: 'loading' });
    } else if (branch.next) {
      found.push({ ...place, id: 'm' + prefix, kind: 'more' });
    }
  };
  add('', 0);
  return found;
});

function set(prefix: string, branch: Branch): void {
  branches.value = new Map(branches.value).set(prefix, branch);
}

/** Whether a loaded part of the tree came from one member's local data. */
export const isLocal = signal(false);

/** Whether the server has left entries out of the tree. */
export const isPartial = signal(false);

async function ask(prefix: string, after?: string | null): Promise<Level> {
  const query = { prefix: keyed(prefix), after: keyed(after), limit: after ? PAGE : FIRST_PAGE };
  const level = await get<Level>('keys', query);
  isLocal.value ||= level.isLocal;
  isPartial.value ||= level.isComplete === false;
  return level;
}

const toBranch = (level: Level): Branch => ({ entries: level.entries, next: level.next, isLoading: false, error: null });

/** Loads a level, or its next page. A folder that holds nothing but one folder is shown in one line with it. */
export function load(prefix: string): Promise<void> {
  const known = branches.value.get(prefix);
  if (known && !known.isLoading && !known.next && !known.error) {
    return Promise.resolve();
  }
  const running = pending.get(prefix);
  if (running) {
    return running;
  }
  const started: Promise<void> = read(prefix, known).finally(() => pending.get(prefix) === started && pending.delete(prefix));
  pending.set(prefix, started);
  return started;
}

async function read(prefix: string, known: Branch | undefined): Promise<void> {
  const mine = generation;
  const before = known ?? { entries: [], next: null, isLoading: true, error: null };
  set(prefix, { ...before, isLoading: true, error: null });
  try {
    const level = await ask(prefix, before.next);
    const chain = new Map<string, Branch>();
    const only = level.entries[0];
    if (!known?.next && level.entries.length === 1 && only?.isPrefix && !level.next) {
      for (let i = 0; i < DEEPEST_CHAIN; i++) {
        const below = await ask(only.key);
        const inner = below.entries[0];
        if (below.entries.length !== 1 || !inner?.isPrefix || below.next) {
          chain.set(only.key, toBranch(below));
          break;
        }
        only.key = inner.key;
      }
    }
    if (mine !== generation) {
      return;
    }
    const { early } = branches.value.get(prefix) ?? {};
    const isHere = level.entries.some((e) => e.key === early?.key);
    branches.value = new Map([...branches.value, ...chain, [prefix, { ...toBranch(level), entries: [...before.entries, ...level.entries], early: isHere ? undefined : early }]]);
    if (chain.size > 0) {
      open.value = new Set([...open.value, ...chain.keys()]);
    }
  } catch (error) {
    if (mine === generation) {
      set(prefix, { ...before, isLoading: false, error: explain(error) });
    }
  }
}

export function toggle(prefix: string, isOpen = !open.value.has(prefix)): void {
  const next = new Set(open.value);
  if (isOpen) {
    next.add(prefix);
    void load(prefix);
  } else {
    next.delete(prefix);
  }
  open.value = next;
}

const isWithin = (key: Uint8Array, entry: Folder | Leaf): boolean => {
  const begin = fromBase64(entry.key);
  return (entry.isPrefix ? begin.length <= key.length : begin.length === key.length) && begin.every((byte, i) => byte === key[i]);
};

/** Loads the first page of a level. */
const begin = (prefix: string): Promise<void> => (branches.value.get(prefix)?.entries.length ? Promise.resolve() : load(prefix));

/** The entry of a level that is or holds a key. Where its page is not loaded, it is asked for by name. */
async function find(prefix: string, key: Uint8Array): Promise<Folder | Leaf | undefined> {
  await begin(prefix);
  const branch = branches.value.get(prefix);
  const found = branch?.entries.find((e) => isWithin(key, e));
  if (found || !branch?.next) {
    return found;
  }
  const slash = key.indexOf(SLASH, sizeOf(prefix));
  const name = slash < 0 ? key : key.subarray(0, slash + 1);
  // Sorts just before the name, and behind all others that do.
  const before = new Uint8Array([...name.subarray(0, -1), Math.max(0, name.at(-1)! - 1), ...new Array<number>(8).fill(255)]);
  const level = await get<Level>('keys', { prefix: keyed(prefix), after: keyed(toBase64(before)), limit: 1 }).catch(() => null);
  const early = level?.entries.find((e) => isWithin(key, e));
  const now = branches.value.get(prefix);
  if (early && now) {
    set(prefix, { ...now, early });
  }
  return early;
}

/** Opens the folders that lead to a key or folder. */
export async function reveal(key: string): Promise<void> {
  const wanted = fromBase64(key);
  let prefix = '';
  await begin(prefix);
  for (let depth = 0; depth < 40 && sizeOf(prefix) < wanted.length; depth++) {
    const next = await find(prefix, wanted);
    if (!next?.isPrefix) {
      return;
    }
    toggle(next.key, true);
    prefix = next.key;
  }
}

/** Forgets what is loaded and reads the open levels again. */
export async function refresh(): Promise<void> {
  generation++;
  isLocal.value = false;
  isPartial.value = false;
  const wanted = [...open.value].sort((a, b) => a.length - b.length);
  branches.value = new Map();
  pending.clear();
  await Promise.all(wanted.map(load));
}
