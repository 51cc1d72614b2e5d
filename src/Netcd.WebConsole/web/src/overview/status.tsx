import type { ApiError } from '../api/client';
import type { Member, Overview } from '../api/types';
import { Advice } from '../parts/advice';
import { Command } from '../parts/copy';
import { compact, count, plural, time } from '../parts/format';
import { Icon } from '../parts/icon';
import { link } from '../state/route';

const ICONS = { healthy: 'check', degraded: 'warning', down: 'critical', unknown: 'warning' } as const;

/** The cluster in one sentence, what to do next, and how far it is from losing its quorum. */
export const Status = ({ of, error }: { of: Overview; error: ApiError | null }) => (
  <section class={`status ${of.state}`} aria-label="Cluster state">
    <div class="seal">
      <Icon name={ICONS[of.state]} />
    </div>
    <div class="told">
      <h1 aria-live="polite">{error ? `Last known state: ${of.sentence}` : of.sentence}</h1>
      {error && <p>{error.message}</p>}
      <Next of={of} />
      <div class="facts">
        {of.members.length > 0 && <Votes of={of} />}
        {of.keys !== null && <span title={count(of.keys)}>{of.keys === 1 ? '1 key' : `${compact(of.keys)} keys`}</span>}
        {of.revision > 0 && <span>revision {of.revision}</span>}
        {of.backup && <span>{of.backup.text}</span>}
        <span>as of {time(of.at)}</span>
      </div>
    </div>
  </section>
);

/** Shows the next step. If that is one of the warnings, it only names it. */
function Next({ of: { next, risks } }: { of: Overview }) {
  if (!next) {
    return null;
  }
  const risk = risks.find(({ reason }) => next.text.endsWith(reason));
  return (
    <div class="next">
      {risk ? (
        <p>
          {risk.title}. See the warnings for the remedy{risk.view ? ', and ' : ''}
          {risk.view && <a href={link(risk.view)}>what uses the space</a>}.
        </p>
      ) : (
        <Advice text={next.text} />
      )}
      {!risk && next.command && <Command text={next.command} />}
    </div>
  );
}

const isUp = (member: Member): boolean => member.state === 'ok' || member.state === 'slow';

/** A box for each voting member; the line stands behind those that must answer. */
function Votes({ of }: { of: Overview }) {
  const voters = of.members.filter((m) => !m.isLearner).sort((a, b) => Number(isUp(b)) - Number(isUp(a)));
  const quorum = Math.floor(voters.length / 2) + 1;
  const alive = voters.filter(isUp).length;
  const faulty = voters.filter((m) => m.state === 'faulty').length;
  const text = `${alive} of ${plural(voters.length, 'voting member')} up. The quorum is ${quorum}.`;
  return (
    <div class="votes" role="img" aria-label={text} title={text}>
      {voters.map((m, i) => (
        <span key={m.id} class={`vote ${m.state}${i === quorum - 1 && voters.length > 1 ? ' last' : ''}`} />
      ))}
      <span class="legend">
        {alive} of {voters.length} up{faulty > 0 && ` · ${faulty} faulty`} · quorum {quorum}
      </span>
    </div>
  );
}
