import type { ComponentChildren } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { visible } from './name';

export type Language = 'json' | 'yaml' | 'hex' | 'text';

const PART = 24 * 1024;

const GRAMMARS: { [language in Language]: RegExp | null } = {
  // name, string, number or word
  json: /("(?:[^"\\\n]|\\.)*")(?=\s*:)|("(?:[^"\\\n]|\\.)*")|(-?\b\d[\d.eE+-]*\b|\btrue\b|\bfalse\b|\bnull\b)/g,
  yaml: /^([ \t]*(?:- )*[^\s#:'"-][^:\n]*?)(?=:(?:\s|$))|("(?:[^"\\\n]|\\.)*"|'[^'\n]*')|((?<=: |- )(?:-?\d[\d.]*|true|false|null)$)/gm,
  hex: null,
  text: null,
};

const KINDS = ['', 'name', 'string', 'atom'];

/** Marks the spaces at the end of a line, which could not be seen otherwise. */
const plain = (text: string): ComponentChildren[] =>
  text.split(/((?<! ) +$)/m).map((part, i) => (i % 2 === 1 ? <span class="escape">{part}</span> : visible(part)));

function coloured(text: string, language: Language): ComponentChildren[] {
  const grammar = GRAMMARS[language];
  if (!grammar) {
    return language === 'text' ? plain(text) : [text];
  }
  const out: ComponentChildren[] = [];
  let at = 0;
  for (const match of text.matchAll(grammar)) {
    const kind = match.findIndex((group, i) => i > 0 && group !== undefined);
    out.push(visible(text.slice(at, match.index)), <span class={KINDS[kind]}>{visible(match[0])}</span>);
    at = match.index + match[0].length;
  }
  out.push(visible(text.slice(at)));
  return out;
}

/** Text of any length: the first part at once, the rest when it is asked for, so that the page never stands still. Text that must be made first is made as far as it is shown. */
export function Code({ text, language = 'text', label }: { text: string | ((enough: number) => string); language?: Language; label: string }) {
  const [parts, setParts] = useState(1);
  const most = PART * parts;
  const [shown, isAll] = useMemo(() => {
    const begun = typeof text === 'string' ? text : text(most + 1);
    const end = begun.length <= most ? begun.length : begun.lastIndexOf('\n', most) + 1 || most;
    return [coloured(begun.slice(0, end), parts > 4 ? 'text' : language), end === begun.length];
  }, [text, language, most]);
  return (
    <>
      <pre class={`code ${language}`} tabIndex={0} aria-label={label} dir="auto">
        {shown}
      </pre>
      {!isAll && (
        <p class="rest">
          The rest is not shown.
          <button type="button" onClick={() => setParts(parts * 4)}>
            Show more
          </button>
        </p>
      )}
    </>
  );
}
