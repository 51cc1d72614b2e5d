import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { sizeOf } from '../api/bytes';
import { compact, plural } from '../parts/format';
import { Icon } from '../parts/icon';
import { KeyName } from '../parts/name';
import { Empty } from '../parts/notice';
import { go, link } from '../state/route';
import { load, type Row, rows, toggle } from './tree';

const isCoarse = matchMedia('(pointer: coarse)').matches;
const HEIGHT = isCoarse ? 42 : 28;
const SPARE = 12;

export const TreeView = ({ selected }: { selected: string | null }) =>
  rows.value.length > 0 ? (
    <Tree selected={selected} />
  ) : (
    <Empty icon="keys" title="No keys yet">
      Keys appear here once a client writes them.
    </Empty>
  );

/** The tree, of which the document holds only the lines in sight. Arrows move and open, Enter shows a key. */
function Tree({ selected }: { selected: string | null }) {
  const box = useRef<HTMLDivElement>(null);
  const [top, setTop] = useState(0);
  const [tall, setTall] = useState(600);
  const [active, setActive] = useState(selected);
  const all = rows.value;
  const index = Math.max(
    0,
    all.findIndex((r) => r.id === active),
  );

  useLayoutEffect(() => {
    const observer = new ResizeObserver(() => setTall(box.current?.clientHeight ?? 600));
    observer.observe(box.current!);
    return () => observer.disconnect();
  }, []);
  useEffect(() => {
    if (selected) {
      setActive(selected);
    }
  }, [selected]);
  const place = selected ? all.findIndex((r) => r.id === selected) : -1;
  useEffect(() => show(place), [place >= 0 ? selected : null]);

  function show(i: number): void {
    const element = box.current!;
    if (i >= 0 && (i * HEIGHT < element.scrollTop || (i + 1) * HEIGHT > element.scrollTop + element.clientHeight)) {
      element.scrollTop = i * HEIGHT - element.clientHeight / 2;
    }
  }
  function press(row: Row): void {
    setActive(row.id);
    if (row.kind === 'folder') {
      toggle(row.entry.key);
      if (!row.isOpen) {
        go(link('keys', { prefix: row.entry.key }));
      }
    } else if (row.kind === 'key') {
      go(link('keys', { key: row.entry.key }));
    } else {
      void load(row.parent);
    }
  }
  function move(to: number): void {
    const i = Math.min(Math.max(to, 0), all.length - 1);
    setActive(all[i]?.id ?? null);
    show(i);
  }
  function key(event: KeyboardEvent): void {
    const row = all[index];
    const steps: Record<string, number> = {
      ArrowDown: 1,
      ArrowUp: -1,
      PageDown: Math.floor(tall / HEIGHT),
      PageUp: -Math.floor(tall / HEIGHT),
      Home: -Infinity,
      End: Infinity,
    };
    if (event.key in steps) {
      move(index + steps[event.key]!);
    } else if (!row) {
      return;
    } else if (event.key === 'ArrowRight') {
      row.kind === 'folder' && !row.isOpen ? toggle(row.entry.key, true) : move(index + 1);
    } else if (event.key === 'ArrowLeft') {
      row.kind === 'folder' && row.isOpen ? toggle(row.entry.key, false) : move(all.findIndex((r) => r.id === 'f' + row.parent));
    } else if (event.key === 'Enter' || event.key === ' ') {
      press(row);
    } else {
      return;
    }
    event.preventDefault();
  }

  const from = Math.max(0, Math.floor(top / HEIGHT) - SPARE);
  const seen = all.slice(from, Math.ceil((top + tall) / HEIGHT) + SPARE);
  const rest = seen.find((row) => row.kind === 'more');
  useEffect(() => void (rest && load(rest.parent)), [rest?.id, rest?.position]);
  return (
    <div
      class={`tree${isCoarse ? ' coarse' : ''}`}
      ref={box}
      role="tree"
      tabIndex={0}
      aria-label="Keys"
      aria-activedescendant={all[index] ? 'row-' + index : undefined}
      onScroll={(e) => setTop(e.currentTarget.scrollTop)}
      onKeyDown={key}
    >
      <div role="presentation" style={{ height: `${all.length * HEIGHT}px` }}>
        <div role="presentation" style={{ transform: `translateY(${from * HEIGHT}px)` }}>
          {seen.map((row, i) => (
            <Line key={row.id} row={row} id={'row-' + (from + i)} isActive={from + i === index} isSelected={row.id === selected} press={press} />
          ))}
        </div>
      </div>
    </div>
  );
}

function Line({ row, id, isActive, isSelected, press }: { row: Row; id: string; isActive: boolean; isSelected: boolean; press: (row: Row) => void }) {
  const skip = sizeOf(row.parent);
  return (
    <div
      id={id}
      role="treeitem"
      class={`line ${row.kind}${isActive ? ' active' : ''}`}
      aria-level={row.depth + 1}
      aria-posinset={row.position || undefined}
      aria-setsize={row.siblings || undefined}
      aria-expanded={row.kind === 'folder' ? row.isOpen : undefined}
      aria-selected={isSelected}
      style={{ paddingInlineStart: `${8 + row.depth * 14}px` }}
      onClick={() => press(row)}
    >
      {row.kind === 'folder' && (
        <>
          <Icon name="chevron" />
          <KeyName of={row.entry.key} skip={skip} class="name" />
          <small title={plural(row.entry.count, 'key')}>{compact(row.entry.count)}</small>
        </>
      )}
      {row.kind === 'key' && (
        <>
          <KeyName of={row.entry.key} skip={skip} class="name" />
          {row.entry.lease && <Icon name="timer" />}
        </>
      )}
      {row.kind === 'more' && <span class="name">Show more</span>}
      {row.kind === 'loading' && <span class="bone w2" />}
      {row.kind === 'error' && <span class="name">{row.error.message} Click to retry.</span>}
    </div>
  );
}
