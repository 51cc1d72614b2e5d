import { isOver } from './visit';

const checks = new Set<() => boolean>();

addEventListener('beforeunload', (event) => {
  if (!isOver() && [...checks].some((hasEdits) => hasEdits())) {
    event.preventDefault();
  }
});

/** Makes the browser ask before it reloads or closes the page while there are edits. */
export const protectEdits = (hasEdits: () => boolean): void => void checks.add(hasEdits);
