import { useState } from 'preact/hooks';
import type { Overview } from '../api/types';
import { time } from '../parts/format';
import { printableText } from '../parts/name';

const FEW = 8;

/** Lists the recent events, newest first, and says how far the members' memory reaches back. */
export function Events({ of: { events, eventsSince } }: { of: Overview }) {
  const [showsAll, setShowsAll] = useState(false);
  return (
    <section class="panel recent" aria-labelledby="events">
      <header>
        <h2 id="events">Recent events</h2>
        {eventsSince && <small>since {time(eventsSince)}</small>}
      </header>
      {events ? (
        <ul>
          {events.slice(0, showsAll ? undefined : FEW).map((event, i) => (
            <li key={i} data-kind={event.kind}>
              <time dateTime={new Date(event.at).toISOString()}>{time(event.at)}</time>
              <span>{printableText(event.text)}</span>
            </li>
          ))}
        </ul>
      ) : (
        <p>Not available: needs a responding member with netcd 0.6 or later.</p>
      )}
      {events && events.length > FEW && (
        <button type="button" onClick={() => setShowsAll(!showsAll)}>
          {showsAll ? 'Show fewer' : `Show all ${events.length}`}
        </button>
      )}
    </section>
  );
}
