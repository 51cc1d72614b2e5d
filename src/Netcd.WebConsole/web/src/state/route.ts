import { signal } from '@preact/signals';
import { fromBase64, textOf, textToBase64, toBase64, toUrl } from '../api/bytes';
import { visitId } from './visit';

// Every view has a URL: the address alone says what is shown, so that back, reload and a link in a chat work.

const ROOT = '/console';

export interface Place {
  /** Below the console: "", "keys", "live/locks" … */
  path: string;
  query: URLSearchParams;
}

function read(): Place {
  // The address of an entry that an earlier user left in the tab's history names that user's keys.
  if (history.state !== null && history.state !== visitId()) {
    history.replaceState(null, '', location.pathname);
  }
  return { path: location.pathname.slice(ROOT.length).replace(/^\/+|\/+$/g, ''), query: new URLSearchParams(location.search) };
}

export const place = signal<Place>(read());

export const readPlace = (): void => void (place.value = read());

/** Marks the current history entry as one of the current user. */
export const markEntry = (): void => history.replaceState(visitId(), '');

export type Params = Record<string, string | null | undefined>;

/** Address of a view; keys are in `key` and `prefix`, as base64. */
export function link(path: string, params: Params = {}): string {
  const query = new URLSearchParams();
  for (const [name, value] of Object.entries(params)) {
    if (value === null || value === undefined || value === '') {
      continue;
    }
    const text = name === 'key' || name === 'prefix' ? textOf(fromBase64(value)) : value;
    if (text === null) {
      query.set(name + '64', toUrl(value));
    } else {
      query.set(name, text);
    }
  }
  const search = query.toString().replaceAll('%2F', '/').replaceAll('%3A', ':');
  return `${ROOT}${path ? '/' + path : ''}${search ? '?' + search : ''}`;
}

const isBase64 = (text: string): boolean => /^([\w+/-]{4})*([\w+/-]{2}(==)?|[\w+/-]{3}=?)?$/.test(text);

/** Returns whether the address has a key that cannot be decoded, as in a link that was cut off. */
export const isCutOff = (query: URLSearchParams): boolean =>
  ['key64', 'prefix64'].some((name) => !isBase64(query.get(name) ?? ''));

/** The key that the address names, as base64; null: none. */
export function keyAt(query: URLSearchParams, name: 'key' | 'prefix'): string | null {
  const raw = query.get(name + '64');
  if (raw !== null) {
    return isBase64(raw) ? toBase64(fromBase64(raw)) || null : null;
  }
  const text = query.get(name);
  return text ? textToBase64(text) : null;
}

export function go(url: string, replace = false): void {
  if (url === location.pathname + location.search) {
    return;
  }
  if (history.state === null) {
    // This entry is from before the sign-in. Any ID keeps its address from later users.
    history.replaceState(visitId() ?? '', '');
  }
  if (replace) {
    history.replaceState(visitId(), '', url);
  } else {
    history.pushState(visitId(), '', url);
  }
  readPlace();
}

/** Lets links within the console change the view without loading the page again. */
export function followLinks(): void {
  addEventListener('popstate', () => {
    // The browser makes an entry of its own when only the fragment of the address changes.
    if (history.state === null) {
      markEntry();
    }
    readPlace();
  });
  document.addEventListener('click', (event) => {
    if (event.defaultPrevented || event.button !== 0 || event.metaKey || event.ctrlKey || event.shiftKey || event.altKey) {
      return;
    }
    const anchor = (event.target as Element).closest?.('a');
    if (anchor && anchor.origin === location.origin && anchor.pathname.startsWith(ROOT) && !anchor.hash && !anchor.hasAttribute('download') && !anchor.target) {
      event.preventDefault();
      const moves = anchor.pathname !== location.pathname;
      go(anchor.pathname + anchor.search);
      if (moves) {
        scrollTo(0, 0);
      }
    }
  });
}
