import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { sizeOf, textToBase64 } from '../api/bytes';
import { ApiError, explain, keyed } from '../api/client';
import { listen } from '../api/stream';
import type { WatchEvent } from '../api/types';
import { Diff } from '../parts/diff';
import { bytes, plural, time } from '../parts/format';
import { Icon } from '../parts/icon';
import { kindOf } from '../parts/kubernetes';
import { glimpse, KeyName, typed } from '../parts/name';
import { Empty, Failure } from '../parts/notice';
import { isSecret } from '../parts/secret';
import { go, keyAt, link, place } from '../state/route';

const KEPT = 500;

/** Characters of values that are kept: a page that is open all day must not fill the memory. */
const KEPT_LENGTH = 16_000_000;
const AGAIN_MS = 3_000;

const NOTHING: { events: WatchEvent[]; total: number } = { events: [], total: 0 };

function newest(events: WatchEvent[]): WatchEvent[] {
  let length = 0;
  const end = events.findIndex((event, i) => i === KEPT || (length += (event.value?.length ?? 0) + (event.previous?.length ?? 0)) > KEPT_LENGTH);
  return end < 0 ? events : events.slice(0, Math.max(1, end));
}

/** Follows the changes below a prefix. It rests while the page is hidden and then goes on where it was. */
function useChanges(prefix: string, isPaused: boolean) {
  const [seen, setSeen] = useState(NOTHING);
  const [seenPrefix, setSeenPrefix] = useState(prefix);
  const [error, setError] = useState<ApiError | null>(null);
  const [isCut, setCut] = useState(false);
  const [isStarted, setStarted] = useState(false);

  // A stream can end within a transaction, so the next one starts at the last revision and skips the keys seen there.
  const position = useRef<{ revision: number; keys: Set<string> } | null>(null);
  const [isVisible, setVisible] = useState(document.visibilityState === 'visible');

  useEffect(() => {
    const look = () => setVisible(document.visibilityState === 'visible');
    document.addEventListener('visibilitychange', look);
    return () => document.removeEventListener('visibilitychange', look);
  }, []);
  useEffect(() => {
    position.current = null;
    setStarted(false);
    setSeen(NOTHING);
    setSeenPrefix(prefix);
    setCut(false);
  }, [prefix]);

  // The stream rests only once it has a revision to resume from.
  const isResting = isStarted && (isPaused || !isVisible);
  useEffect(() => {
    if (isResting) {
      return;
    }
    const stop = new AbortController();
    let waiting: WatchEvent[] = [];
    let frame = 0;
    const show = () => {
      const fresh = waiting.reverse();
      waiting = [];
      frame = 0;
      setSeen((old) => ({ events: newest([...fresh, ...old.events]), total: old.total + fresh.length }));
    };
    const take = (event: string, data: string) => {
      if (event === 'open') {
        position.current ??= { revision: Number(data), keys: new Set() };
        setStarted(true);
      } else if (event === 'compacted') {
        position.current = { revision: (JSON.parse(data) as { compactedAt: number }).compactedAt, keys: new Set() };
        setCut(true);
      } else if (event === 'ended') {
        const told = JSON.parse(data) as { error: string; remedy: string | null; code: string };
        throw new ApiError(0, told.code, told.error, told.remedy);
      } else if (event === 'change') {
        const change = JSON.parse(data) as WatchEvent;
        if (change.revision > position.current!.revision) {
          position.current = { revision: change.revision, keys: new Set() };
        }
        if (change.revision === position.current!.revision) {
          if (position.current!.keys.has(change.key)) {
            return;
          }
          position.current!.keys.add(change.key);
        }
        waiting.push(change);
        frame ||= requestAnimationFrame(show);
      }
    };
    const follow = async () => {
      while (!stop.signal.aborted) {
        try {
          setError(null);
          await listen('watch', { prefix: keyed(prefix), from: position.current?.revision }, stop.signal, take);
        } catch (e) {
          if (!stop.signal.aborted) {
            setError(e instanceof ApiError ? e : new ApiError(0, 'unavailable', 'The connection to this member was lost.', 'The page reconnects automatically.'));
          }
          // Each retry of a denied request would add a line to the audit log.
          if (e instanceof ApiError && e.status === 403) {
            return;
          }
        }
        await new Promise((resolve) => setTimeout(resolve, AGAIN_MS));
      }
    };
    void follow().catch(explain);
    return () => {
      stop.abort();
      cancelAnimationFrame(frame);
      if (waiting.length > 0) {
        show();
      }
    };
  }, [prefix, isResting]);

  // The state is reset only after the first frame with a new prefix.
  const isOwn = seenPrefix === prefix;
  return isOwn ? { ...seen, error, isCut, isStarted } : { ...NOTHING, error: null, isCut: false, isStarted: false };
}

export function Changes() {
  const prefix = keyAt(place.value.query, 'prefix') ?? '';
  const [isPaused, setPaused] = useState(false);
  const [open, setOpen] = useState<string | null>(null);
  const { events, total, error, isCut, isStarted } = useChanges(prefix, isPaused);
  const timer = useRef(0);
  const input = useRef<HTMLInputElement>(null);

  // Links and the Back button change the prefix too. Text that was typed before such a change must not undo it.
  useLayoutEffect(() => {
    input.current!.value = typed(prefix);
    return () => clearTimeout(timer.current);
  }, [prefix]);
  const filter = (text: string) => {
    clearTimeout(timer.current);
    timer.current = window.setTimeout(() => go(link('live', { prefix: text && textToBase64(text) }), true), 300);
  };
  return (
    <section class="watch" aria-label="Changes">
      <div class="finder" role="search">
        <Icon name="search" />
        <input
          ref={input}
          type="search"
          placeholder="Filter by prefix"
          aria-label="Key prefix"
          autocapitalize="off"
          autocomplete="off"
          spellcheck={false}
          onInput={(e) => filter(e.currentTarget.value)}
        />
        <span class="hint" role="status">
          {plural(total, 'change')}
        </span>
        <button type="button" aria-pressed={isPaused} onClick={() => setPaused(!isPaused)}>
          <Icon name={isPaused ? 'play' : 'pause'} /> {isPaused ? 'Resume' : 'Pause'}
        </button>
      </div>
      {error && <Failure error={error} />}
      {isCut && <p class="hint">Some changes were compacted before the page could read them.</p>}
      {events.length === 0 ? (
        <Empty icon="live" title={isPaused ? 'Paused' : isStarted ? 'Waiting for the next change' : 'Connecting…'}>
          Each write and deletion appears here as it happens.
        </Empty>
      ) : (
        <ol class="panel events">
          {events.map((event) => {
            const id = `${event.revision} ${event.key}`;
            return (
              <li key={id} class={event.kind}>
                <button type="button" aria-expanded={open === id} onClick={() => setOpen(open === id ? null : id)}>
                  <time>{event.at === null ? 'earlier' : time(event.at)}</time>
                  <span class="mark">{event.kind === 'delete' ? 'deleted' : event.previous === null ? 'created' : 'changed'}</span>
                  <KeyName of={event.key} class="name" />
                  <span class="glimpse" aria-hidden="true">
                    {event.value !== null && (isSecret(event.value) ? '(Secret)' : (kindOf(event.value) ?? glimpse(event.value)))}
                  </span>
                  <small>{event.value === null ? '' : bytes(sizeOf(event.value))}</small>
                  <small>#{event.revision}</small>
                </button>
                {open === id && (
                  <div class="unfolded">
                    <Diff before={event.previous ?? ''} after={event.value ?? ''} label="What changed" />
                    <a href={link('history', { key: event.key })}>History of this key</a>
                  </div>
                )}
              </li>
            );
          })}
        </ol>
      )}
    </section>
  );
}
