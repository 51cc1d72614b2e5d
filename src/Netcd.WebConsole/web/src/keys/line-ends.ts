import { diffArrays } from 'diff';

const TIMEOUT_MS = 800;

/** Returns the index of the old line that each new line continues or replaces, or undefined for an added line. */
function originsOf(old: string[], lines: string[]): (number | undefined)[] {
  const changes = diffArrays(old, lines, { timeout: TIMEOUT_MS });
  if (!changes) {
    return lines.map((_, i) => i);
  }
  const origins: (number | undefined)[] = [];
  let next = 0;
  let removed: number[] = [];
  for (const change of changes) {
    if (change.added) {
      change.value.forEach((_, i) => origins.push(removed[i]));
    } else if (change.removed) {
      removed = change.value.map(() => next++);
    } else {
      change.value.forEach(() => origins.push(next++));
      removed = [];
    }
  }
  return origins;
}

/**
 * Gives each line of a text area, which knows only \n, the ending that it had in the value. An added line gets the
 * ending of the line before it.
 */
export function withLineEnds(typed: string, before: string): string {
  const endings = before.match(/\r\n?|\n/g) ?? [];
  let ending = endings[0] ?? '\n';
  if (endings.every((other) => other === ending)) {
    return typed.replaceAll('\n', ending);
  }
  const lines = typed.split('\n');
  const origins = originsOf(before.split(/\r\n?|\n/), lines);
  let text = '';
  lines.forEach((line, i) => {
    ending = endings[origins[i] ?? -1] ?? ending;
    text += i < lines.length - 1 ? line + ending : line;
  });
  return text;
}
