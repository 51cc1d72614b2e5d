import { useEffect, useState } from 'preact/hooks';
import { ApiError, explain, get, keyed, refreshes, writes } from '../api/client';
import type { Found, Level } from '../api/types';
import { count, plural } from '../parts/format';
import { LocalData } from '../parts/freshness';
import { KeyName } from '../parts/name';
import { Empty, Failure } from '../parts/notice';
import { useFeed } from '../state/clock';
import { link } from '../state/route';

// Each call looks at a bounded number of keys. The page goes on by itself until it has some to show or has looked at very many.
const ENOUGH = 50;
const PATIENCE = 20;

const NOTHING: Found = { matches: [], scanned: 0, next: null, isLocal: false };

export function SearchResults({ text, selected }: { text: string; selected: string | null }) {
  const [result, setResult] = useState(NOTHING);
  const [isBusy, setBusy] = useState(true);
  const [error, setError] = useState<ApiError | null>(null);
  const [recoveries, setRecoveries] = useState(0);

  /** A search of local data is repeated once the cluster has a leader again. */
  async function checkRecovery(): Promise<void> {
    const level = result.isLocal ? await get<Level>('keys', { limit: 1 }).catch(() => null) : null;
    if (level?.isLocal === false) {
      setRecoveries((before) => before + 1);
    }
  }
  async function search(before: Found, stop: AbortSignal): Promise<void> {
    setBusy(true);
    setError(null);
    try {
      const enough = before.matches.length + ENOUGH;
      for (let i = 0; i < PATIENCE; i++) {
        const more = await get<Found>('search', { q: text, after: keyed(before.next) }, stop);
        before = {
          matches: [...before.matches, ...more.matches],
          scanned: before.scanned + more.scanned,
          next: more.next,
          isLocal: before.isLocal || more.isLocal,
        };
        setResult(before);
        if (!more.next || before.matches.length >= enough) {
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
  }, [text, writes.value, refreshes.value, recoveries]);
  useFeed(15_000, checkRecovery, [result.isLocal]);

  return (
    <div class="found">
      {result.isLocal && <LocalData />}
      <p role="status" class="hint">
        {isBusy
          ? `Searching… ${plural(result.scanned, 'key')} checked`
          : `${count(result.matches.length)} found in ${plural(result.scanned, 'key')}${result.next ? ' so far' : ''}`}
      </p>
      {error && <Failure error={error} retry={() => search(result, new AbortController().signal)} />}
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
        <button type="button" onClick={() => search(result, new AbortController().signal)}>
          Keep searching
        </button>
      )}
    </div>
  );
}
