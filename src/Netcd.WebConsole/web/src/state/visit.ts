import { proof, randomId } from '../api/credentials';

// A visit is the time in which one user has a tab. A loaded page serves at most one visit, and is loaded again for the
// next, so no module has to remember to clear its state. The tab's storage carries a visit over a reload.

interface Visit {
  id: string;
  /** Null if authentication is disabled. */
  user: string | null;
  /** A sign-out in any tab replaces this, which ends the visit even if its page was not running at the time. */
  proof: string;
}

const STORED = 'visit';

function stored(): Visit | null {
  const visit = JSON.parse(sessionStorage.getItem(STORED) ?? 'null') as Visit | null;
  return visit?.proof === proof() ? visit : null;
}

let own = stored();

/** Returns the ID of the tab's visit, with which history entries are marked. */
export const visitId = (): string | null => stored()?.id ?? null;

/** Returns whether this page has the state of a visit that has ended. */
export const isOver = (): boolean => own !== null && own.id !== visitId();

export const endVisit = (): void => sessionStorage.removeItem(STORED);

/** Starts or continues a user's visit. Returns false if the page has served another visit. */
export function claim(user: string | null): boolean {
  if (own === null) {
    own = { id: randomId(), user, proof: proof() };
    sessionStorage.setItem(STORED, JSON.stringify(own));
  }
  return own.user === user && !isOver();
}
