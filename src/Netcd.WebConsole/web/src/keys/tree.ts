import { batch, computed, signal } from '@preact/signals';
import { fromBase64, sizeOf, toBase64 } from '../api/bytes';
import { ApiError, explain, get, keyed, refreshes } from '../api/client';
import type { Folder, Leaf, Level } from '../api/types';

// The keys as a tree, of which only the levels are loaded that somebody has opened, and each by pages: millions of keys cost no more than what is seen.

interface Branch {
  entries: (Folder | Leaf)[];
  /** An entry of a page that is not loaded yet, which the address names: it stands first until its page comes. */
  early?: Folder | Leaf | undefined;
  next: string | null;
  isLoading: boolean;
  error: ApiError | null;
  isLocal?: boolean;
  isPartial?: boolean;
}

/** A line of the tree as it is shown. */
export type Row = { id: string; depth: number; parent: string; position: number; siblings: number } & (
  { kind: 'folder'; entry: Folder; isOpen: boolean } | { kind: 'key'; entry: Leaf } | { kind: 'more' } | { kind: 'loading' } | { kind: 'error'; error: ApiError }
);

/** The first page is small: in a level of folders each costs the server a count. */
const FIRST_PAGE = 50;
const PAGE = 100;
const LARGEST_PAGE = 1_000;
const DEEPEST_CHAIN = 12;
const SLASH = 47;

const branches = signal<ReadonlyMap<string, Branch>>(new Map());
const open = signal<ReadonlySet<string>>(new Set(['']));
const pending = new Map<string, Promise<void>>();
let latestRefresh = 0;

/** Identifies the state of the cluster that the whole tree was last read from. */
let refreshedAt: string | null = null;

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
export const isLocal = computed(() => [...branches.value.values()].some((branch) => branch.isLocal));

/** Whether the server has left entries out of the tree. */
export const isPartial = computed(() => [...branches.value.values()].some((branch) => branch.isPartial));

/** The reason why the tree could not be read again. */
export const refreshError = signal<ApiError | null>(null);

const ask = (prefix: string, limit: number, after?: string | null): Promise<Level> =>
  get<Level>('keys', { prefix: keyed(prefix), after: keyed(after), limit });

const EMPTY: Branch = { entries: [], next: null, isLoading: false, error: null };

const extend = (branch: Branch, level: Level): Branch => ({
  ...EMPTY,
  entries: [...branch.entries, ...level.entries],
  next: level.next,
  isLocal: branch.isLocal || level.isLocal,
  isPartial: branch.isPartial || level.isComplete === false,
});

/** Extends a level's only folder through the folders that hold nothing else. Returns the last one with its contents. */
async function followChain({ entries, next }: Branch): Promise<Map<string, Branch>> {
  const only = entries[0];
  for (let i = 0; i < DEEPEST_CHAIN && entries.length === 1 && only?.isPrefix && !next; i++) {
    const below = await ask(only.key, FIRST_PAGE);
    const inner = below.entries[0];
    if (below.entries.length !== 1 || !inner?.isPrefix || below.next) {
      return new Map([[only.key, extend(EMPTY, below)]]);
    }
    only.key = inner.key;
  }
  return new Map();
}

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

async function read(prefix: string, before = EMPTY): Promise<void> {
  set(prefix, { ...before, isLoading: true, error: null });
  try {
    const branch = extend(before, await ask(prefix, before.next ? PAGE : FIRST_PAGE, before.next));
    const chain = await followChain(branch);
    const { early } = branches.value.get(prefix) ?? {};
    const isHere = branch.entries.some((e) => e.key === early?.key);
    branches.value = new Map([...branches.value, ...chain, [prefix, { ...branch, early: isHere ? undefined : early }]]);
    open.value = new Set([...open.value, ...chain.keys()]);
  } catch (error) {
    set(prefix, { ...before, isLoading: false, error: explain(error) });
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

async function lookUp(prefix: string, key: Uint8Array): Promise<Folder | Leaf | undefined> {
  const slash = key.indexOf(SLASH, sizeOf(prefix));
  const name = slash < 0 ? key : key.subarray(0, slash + 1);
  // Sorts just before the name, and behind all others that do.
  const last = Math.max(0, name.at(-1)! - 1);
  const before = new Uint8Array([...name.subarray(0, -1), last, ...new Array<number>(8).fill(255)]);
  return (await ask(prefix, 1, toBase64(before))).entries.find((e) => isWithin(key, e));
}

/** The entry of a level that is or holds a key. Where its page is not loaded, it is asked for by name. */
async function find(prefix: string, key: Uint8Array): Promise<Folder | Leaf | undefined> {
  await begin(prefix);
  const branch = branches.value.get(prefix);
  const found = branch?.entries.find((e) => isWithin(key, e));
  if (found || !branch?.next) {
    return found;
  }
  const early = await lookUp(prefix, key).catch(() => undefined);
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

/** Reads as many entries of a level as were loaded before. */
async function reread(prefix: string, old = EMPTY): Promise<Branch> {
  let branch = EMPTY;
  do {
    const missing = old.entries.length - branch.entries.length;
    branch = extend(branch, await ask(prefix, Math.min(LARGEST_PAGE, Math.max(FIRST_PAGE, missing)), branch.next));
  } while (branch.next && branch.entries.length < old.entries.length);
  const key = old.early && fromBase64(old.early.key);
  const isBeyond = key && branch.next && !branch.entries.some((e) => isWithin(key, e));
  return { ...branch, early: isBeyond ? await lookUp(prefix, key) : undefined };
}

const foldersOf = ({ early, entries }: Branch) => [...(early ? [early] : []), ...entries].filter((e) => e.isPrefix);

/** Reads the open levels. A folder that a change has split off a chain opens if a folder within it was open. */
async function rereadOpen(before: ReadonlyMap<string, Branch>): Promise<Map<string, Branch>> {
  const listed = new Set([...before.values()].flatMap(foldersOf).map((folder) => folder.key));
  const fresh = new Map<string, Branch>();
  const levels = [''];
  for (const prefix of levels) {
    const branch = await reread(prefix, before.get(prefix));
    const chain = await followChain(branch);
    const opens = (folder: Folder) =>
      listed.has(folder.key)
        ? open.value.has(folder.key)
        : chain.has(folder.key) || [...open.value].some((key) => isWithin(fromBase64(key), folder));
    fresh.set(prefix, branch);
    levels.push(...foldersOf(branch).flatMap((folder) => (opens(folder) ? [folder.key] : [])));
  }
  return fresh;
}

/** Brings the tree up to date, and keeps it in view meanwhile. If no key has changed, that takes one small request. */
export async function refresh(): Promise<void> {
  if (branches.value.size === 0) {
    return;
  }
  const mine = ++latestRefresh;
  try {
    await Promise.all(pending.values());
    const before = branches.value;
    const root = await ask('', 1);
    const state = `${root.revision} ${root.total} ${root.isLocal} ${refreshes.value}`;
    const isCurrent = state === refreshedAt && isLocal.value === root.isLocal;
    const fresh = isCurrent ? null : await rereadOpen(before);
    if (mine === latestRefresh) {
      refreshError.value = null;
      if (fresh) {
        replace(before, fresh);
        refreshedAt = state;
      }
    }
  } catch (error) {
    if (mine === latestRefresh) {
      refreshError.value = explain(error);
    }
  }
}

/** Replaces the levels, except for those that the user has opened, closed or paged since they were read. */
function replace(before: ReadonlyMap<string, Branch>, fresh: ReadonlyMap<string, Branch>): void {
  const newer = [...branches.value].filter(([prefix, branch]) => branch !== before.get(prefix));
  batch(() => {
    branches.value = new Map([...fresh, ...newer]);
    open.value = new Set([...open.value, ...[...fresh.keys()].filter((prefix) => !before.has(prefix))]);
  });
  rows.value.filter((row) => row.kind === 'loading').forEach((row) => void load(row.parent));
}
