import { useEffect, useRef, useState } from 'preact/hooks';
import { ApiError, explain, get, keyed, refreshes, writes } from '../api/client';
import type { Found } from '../api/types';
import { count, plural } from '../parts/format';
import { LocalData } from '../parts/freshness';
import { KeyName } from '../parts/name';
import { Empty, Failure } from '../parts/notice';
import { useFeed } from '../state/clock';
import { link } from '../state/route';

// Each call looks at a bounded number of keys. The page goes on by itself until it has some to show or has looked at very many.
const ENOUGH = 50;
const PATIENCE = 20;

/** The results are read again after this long for each call that they took. */
const REFRESH_MS = 15_000;

type Result = Found & { calls: number; at: number };

const NOTHING: Result = { matches: [], scanned: 0, next: null, isLocal: false, calls: 0, at: 0 };

async function continueSearch(text: string, before: Result, stop?: AbortSignal): Promise<Result> {
  const more = await get<Found>('search', { q: text, after: keyed(before.next) }, stop);
  return {
    matches: [...before.matches, ...more.matches],
    scanned: before.scanned + more.scanned,
    next: more.next,
    isLocal: before.isLocal || more.isLocal,
    calls: before.calls + 1,
    at: Date.now(),
  };
}

export function SearchResults({ text, selected }: { text: string; selected: string | null }) {
  const [result, setResult] = useState(NOTHING);
  const [isBusy, setBusy] = useState(true);
  const [error, setError] = useState<ApiError | null>(null);
  const settled = useRef<Result | null>(null);
  settled.current = isBusy || result.calls === 0 ? null : result;

  /** Repeats the search as far as it went, and replaces the results only when that is done. */
  async function refresh(): Promise<void> {
    const shown = settled.current;
    if (!shown || Date.now() - shown.at < (shown.calls - 1) * REFRESH_MS) {
      return;
    }
    try {
      let fresh = NOTHING;
      do {
        fresh = await continueSearch(text, fresh);
      } while (fresh.next && fresh.calls < shown.calls);
      if (settled.current === shown) {
        setResult(fresh);
        setError(null);
      }
    } catch (e) {
      setError(explain(e));
    }
  }
  async function search(before: Result, stop: AbortSignal): Promise<void> {
    setBusy(true);
    setError(null);
    try {
      const enough = before.matches.length + ENOUGH;
      for (let i = 0; i < PATIENCE; i++) {
        before = await continueSearch(text, before, stop);
        setResult(before);
        if (!before.next || before.matches.length >= enough) {
          break;
        }
      }
    } catch (e) {
      if (!stop.aborted) {
        setError(explain(e));
      }
    }
    if (!stop.aborted) {
      setBusy(false);
    }
  }
  useEffect(() => {
    const stop = new AbortController();
    setResult(NOTHING);
    const wait = setTimeout(() => void search(NOTHING, stop.signal), 200);
    return () => {
      clearTimeout(wait);
      stop.abort();
    };
  }, [writes.value, refreshes.value]);
  useFeed(REFRESH_MS, refresh);
  const resume = () => search(result.next ? result : NOTHING, new AbortController().signal);

  return (
    <div class="found">
      {result.isLocal && <LocalData />}
      <p role="status" class="hint">
        {isBusy
          ? `Searching… ${plural(result.scanned, 'key')} checked`
          : `${count(result.matches.length)} found in ${plural(result.scanned, 'key')}${result.next ? ' so far' : ''}`}
      </p>
      {error && <Failure error={error} retry={resume} />}
      <ul>
        {result.matches.map((match) => (
          <li key={match.key}>
            <a href={link('keys', { q: text, key: match.key })} aria-current={match.key === selected ? 'true' : undefined}>
              <KeyName of={match.key} class="name" />
            </a>
          </li>
        ))}
      </ul>
      {!isBusy && !error && result.matches.length === 0 && !result.next && (
        <Empty icon="search" title="No matching keys">
          Search ignores case.
        </Empty>
      )}
      {!isBusy && !error && result.next && (
        <button type="button" onClick={resume}>
          Keep searching
        </button>
      )}
    </div>
  );
}
