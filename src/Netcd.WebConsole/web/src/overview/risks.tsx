import type { Risk } from '../api/types';
import { Advice } from '../parts/advice';
import { Command } from '../parts/copy';
import { Icon } from '../parts/icon';
import { link } from '../state/route';

const ICONS = { critical: 'critical', warning: 'warning', info: 'info' } as const;
const SAID = { critical: 'Critical', warning: 'Warning', info: 'Note' } as const;

/** What will hurt, or already does; the worst first, each with its reason and next command. */
export const Risks = ({ of, isChecked }: { of: Risk[]; isChecked: boolean }) => (
  <section class="panel risks" aria-labelledby="risks">
    <header>
      <h2 id="risks">Warnings</h2>
      {of.length > 0 && <span class="number">{of.length}</span>}
    </header>
    {of.length === 0 ? (
      <p class="calm">
        {isChecked && <Icon name="check" />}
        {isChecked ? 'No issues found.' : 'The checks could not be completed.'}
      </p>
    ) : (
      <ul>
        {of.map((risk) => (
          <li key={risk.title + risk.reason} class={risk.severity}>
            <Icon name={ICONS[risk.severity]} />
            <div>
              <h3>
                <span class="hidden">{SAID[risk.severity]}: </span>
                {risk.title}
                {risk.member && <span class="tag">{risk.member}</span>}
              </h3>
              <Advice text={risk.reason} />
              {risk.command && <Command text={risk.command} />}
              {risk.view && (
                <p>
                  <a href={link(risk.view)}>Show the largest prefixes and the quotas</a>
                </p>
              )}
            </div>
          </li>
        ))}
      </ul>
    )}
  </section>
);
