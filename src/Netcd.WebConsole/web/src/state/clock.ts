import { signal } from '@preact/signals';
import { useEffect } from 'preact/hooks';

/** The time, by the second, while somebody looks. */
export const now = signal(Date.now());

interface Feed {
  every: number;
  due: number;
  run: () => Promise<unknown>;
}

/** Feeds that take turns. */
interface Queue {
  feeds: Set<Feed>;
  lastTurn: number;
  isBusy: boolean;
}

const VIEW: Queue = { feeds: new Set(), lastTurn: 0, isBusy: false };

/** The cluster's state must not wait for the view, whose requests are slowest during an outage. */
export const HEADER: Queue = { feeds: new Set(), lastTurn: 0, isBusy: false };

// A page that is open all day must cost a member next to nothing: each queue sends one request in five seconds, and none while the page is hidden.
const TURN = 5_000;

/** A page that is open on a wall, or forgotten, asks less often. */
const TURN_UNTOUCHED = 15_000;
const UNTOUCHED = 3 * 60_000;
let lastTouch = Date.now();

async function turn(queue: Queue): Promise<void> {
  const due = [...queue.feeds].filter((f) => f.due <= Date.now() + 250).sort((a, b) => a.due - b.due)[0];
  if (!due || queue.isBusy) {
    return;
  }
  queue.lastTurn = Date.now();
  queue.isBusy = true;
  due.due = Infinity;
  try {
    await due.run();
  } finally {
    due.due = queue.lastTurn + due.every;
    queue.isBusy = false;
  }
}

/** Gives a turn to each queue that has paused for this long. */
function turnAfter(pause: number): void {
  [VIEW, HEADER].filter((queue) => Date.now() - queue.lastTurn >= pause).forEach((queue) => void turn(queue));
}

export function startClock(): void {
  setInterval(() => {
    if (document.visibilityState === 'visible') {
      now.value = Date.now();
      turnAfter((now.value - lastTouch > UNTOUCHED ? TURN_UNTOUCHED : TURN) - 250);
    }
  }, 1_000);
  const touch = () => {
    const wasUntouched = Date.now() - lastTouch > UNTOUCHED;
    lastTouch = Date.now();
    if (wasUntouched) {
      turnAfter(0);
    }
  };
  for (const event of ['pointermove', 'pointerdown', 'keydown', 'wheel']) {
    addEventListener(event, touch, { passive: true });
  }
  document.addEventListener('visibilitychange', () => {
    if (document.visibilityState === 'visible') {
      lastTouch = Date.now();
      now.value = Date.now();
      turnAfter(0);
    }
  });
}

/** Asks now, and again after each `every` milliseconds while the component is there and the page is seen. */
export function useFeed(every: number, run: () => Promise<unknown>, changes: unknown[] = [], { feeds } = VIEW): void {
  useEffect(() => {
    const feed: Feed = { every, due: Infinity, run };
    feeds.add(feed);
    void run().finally(() => (feed.due = Date.now() + every));
    return () => void feeds.delete(feed);
  }, [every, ...changes]);
}
