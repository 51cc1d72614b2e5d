import { useEffect } from 'preact/hooks';
import { isOver } from './visit';

const checks = new Set<() => boolean>();

addEventListener('beforeunload', (event) => {
  if (!isOver() && [...checks].some((hasEdits) => hasEdits())) {
    event.preventDefault();
  }
});

/** Makes the browser ask before it reloads or closes the page while there are edits. Returns a function to stop. */
export function protectEdits(hasEdits: () => boolean): () => void {
  checks.add(hasEdits);
  return () => void checks.delete(hasEdits);
}

/** Protects the edits that only a component holds. */
export const useProtectedEdits = (hasEdits: boolean): void => useEffect(() => protectEdits(() => hasEdits), [hasEdits]);
