import { useEffect, useState } from 'preact/hooks';
import { ApiError, explain, get, keyed } from '../api/client';
import type { Found } from '../api/types';
import { count, plural } from '../parts/format';
import { KeyName } from '../parts/name';
import { Empty, Failure } from '../parts/notice';
import { link } from '../state/route';

// Each call looks at a bounded number of keys. The page goes on by itself until it has some to show or has looked at very many.
const ENOUGH = 50;
const PATIENCE = 20;

interface Result {
  matches: Found['matches'];
  scanned: number;
  next: string | null;
}

const NOTHING: Result = { matches: [], scanned: 0, next: null };

export function SearchResults({ text, selected }: { text: string; selected: string | null }) {
  const [result, setResult] = useState(NOTHING);
  const [isBusy, setBusy] = useState(true);
  const [error, setError] = useState<ApiError | null>(null);

  async function search(before: Result, stop: AbortSignal): Promise<void> {
    setBusy(true);
    setError(null);
    try {
      const enough = before.matches.length + ENOUGH;
      for (let i = 0; i < PATIENCE; i++) {
        const more = await get<Found>('search', { q: text, after: keyed(before.next) }, stop);
        before = { matches: [...before.matches, ...more.matches], scanned: before.scanned + more.scanned, next: more.next };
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
  }, [text]);

  return (
    <div class="found">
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
