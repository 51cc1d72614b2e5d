import { useEffect, useRef, useState } from 'preact/hooks';
import { fromBase64, toBase64 } from '../api/bytes';
import { refreshes, writes } from '../api/client';
import { LocalData } from '../parts/freshness';
import { Icon } from '../parts/icon';
import { Empty, Failure } from '../parts/notice';
import { useFeed } from '../state/clock';
import { go, keyAt, link, place } from '../state/route';
import { loadSession, mayWrite, whenUnlocked } from '../state/session';
import { KeyDetail } from './detail';
import { FolderDetail } from './folder';
import { NewKey } from './new-key';
import { SearchResults } from './search';
import { isLocal, isPartial, refresh, refreshError, reveal } from './tree';
import { TreeView } from './tree-view';

/** The folder that holds a key, as base64. */
function folderOf(key: string): string {
  const bytes = fromBase64(key);
  return toBase64(bytes.subarray(0, bytes.lastIndexOf(47) + 1));
}

/** Loading the session also makes the server read the user's permissions again, so it comes first. */
async function refreshAll(): Promise<void> {
  await loadSession();
  refreshes.value++;
}

export function KeysView() {
  const { query } = place.value;
  const key = keyAt(query, 'key');
  const prefix = keyAt(query, 'prefix');
  const text = query.get('q') ?? '';
  const input = useRef<HTMLInputElement>(null);
  const [isNew, setNew] = useState(false);

  useFeed(15_000, refresh, [writes.value, refreshes.value]);
  useEffect(() => void reveal(key ?? prefix ?? ''), [key, prefix]);
  useEffect(() => {
    const press = (event: KeyboardEvent) => {
      const isTyping = (event.target as Element).matches('input, textarea, select');
      if (event.key === '/' && !isTyping && !event.ctrlKey && !event.metaKey) {
        event.preventDefault();
        input.current?.focus();
        input.current?.select();
      }
    };
    addEventListener('keydown', press);
    return () => removeEventListener('keydown', press);
  }, []);

  const search = (value: string) => go(link('keys', { q: value, key }), true);
  return (
    <main class={`split keys${key || prefix ? ' has-detail' : ''}`}>
      <section class="side" aria-label="All keys">
        <div class="finder" role="search">
          <Icon name="search" />
          <input
            ref={input}
            type="search"
            value={text}
            placeholder="Search keys"
            aria-label="Search keys"
            aria-keyshortcuts="/"
            autocapitalize="off"
            autocomplete="off"
            spellcheck={false}
            onInput={(e) => search(e.currentTarget.value)}
            onKeyDown={(e) => {
              if (e.key === 'Enter' || e.key === 'ArrowDown') {
                e.preventDefault();
                document.querySelector<HTMLElement>('.found a, .tree')?.focus();
              } else if (e.key === 'Escape') {
                search('');
                e.currentTarget.blur();
              }
            }}
          />
          <kbd aria-hidden="true">/</kbd>
          {mayWrite.value && (
            <button type="button" class="bare" aria-label="New key" title="New key" onClick={() => whenUnlocked(() => setNew(true))}>
              <Icon name="plus" />
            </button>
          )}
          <button type="button" class="bare" aria-label="Refresh" title="Refresh" onClick={refreshAll}>
            <Icon name="history" />
          </button>
        </div>
        {isPartial.value && <p class="hint">The tree shows only some of your keys. Search finds the others.</p>}
        {isLocal.value && !key && !prefix && !text && <LocalData />}
        {refreshError.value && !text && <Failure error={refreshError.value} retry={refresh} />}
        {text ? (
          <SearchResults key={text} text={text} selected={key} />
        ) : (
          <TreeView selected={key ? 'k' + key : prefix ? 'f' + prefix : null} />
        )}
      </section>
      <section class="main" aria-label="Key">
        {key ? (
          <KeyDetail key={key} name={key} />
        ) : prefix ? (
          <FolderDetail key={prefix} prefix={prefix} create={() => setNew(true)} />
        ) : (
          <>
            <h1 class="hidden">Keys</h1>
            <Empty icon="keys" title="Choose a key">
              Use the arrow keys to move through the tree, Enter to open a key, and <kbd>/</kbd> to search.
            </Empty>
          </>
        )}
      </section>
      {isNew && <NewKey prefix={prefix ?? (key ? folderOf(key) : '')} close={() => setNew(false)} />}
    </main>
  );
}
