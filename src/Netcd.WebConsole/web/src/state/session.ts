import { batch, computed, signal } from '@preact/signals';
import { ApiError, explain, get, post, remove, signedOut } from '../api/client';
import { announceSignIn, followOtherTabs, replaceProof } from '../api/credentials';
import { decide, isUnlocked, mayChange } from '../api/permission';
import type { Session } from '../api/types';
import { isWithheld, overview, series } from './overview';
import { markEntry, readPlace } from './route';
import { claim, endVisit, isOver } from './visit';

export const session = signal<Session | null>(null);
export const sessionError = signal<ApiError | null>(null);

/** Whether the page is about to be loaded again for another user. It shows nothing until then. */
export const isLeaving = signal(false);

/** Whether the server may not have received the last sign-out. */
export const isSignOutUnconfirmed = signal(false);

export const mayWrite = computed(() => session.value?.canWrite === true && !session.value.readOnly);

/** Starts something that leads to a change, after asking if the tab is read-only. */
export const whenUnlocked = (run: () => void): void => void mayChange().then((isAllowed) => isAllowed && run());

/** Hides the user's data behind the sign-in form. The same user can continue after signing in again. */
function suspend(): void {
  const before = session.peek();
  batch(() => {
    decide.peek()?.(false);
    isUnlocked.value = false;
    if (before && !before.needsLogin) {
      session.value = { ...before, user: null, needsLogin: true, canWrite: false };
      overview.value = null;
      series.value = null;
    }
  });
}

function leave(): void {
  endVisit();
  isLeaving.value = true;
  suspend();
  readPlace();
}

function restart(): void {
  leave();
  location.reload();
}

function adopt(next: Session): void {
  if (next.needsLogin) {
    suspend();
  } else if (claim(next.user)) {
    markEntry();
  } else {
    return restart();
  }
  batch(() => {
    session.value = next;
    signedOut.value = false;
    sessionError.value = null;
  });
}

/** Reacts to everything outside this page that can change its user. */
export function followSession(): void {
  signedOut.subscribe((hasEnded) => hasEnded && suspend());

  // Every view polls the overview, so this notices the end of a session in views that ask for nothing else.
  isWithheld.subscribe((isHidden) => void (isHidden && loadSession()));

  // A restore can give the members and the cluster new IDs, and an upgrade changes the versions.
  let known = '';
  overview.subscribe((latest) => {
    const members = latest?.members.map(({ id, version }) => `${id} ${version}`).join() ?? '';
    if (members && known && members !== known) {
      void loadSession();
    }
    known = members || known;
  });
  followOtherTabs(() => void loadSession(), restart);
  addEventListener('pageshow', ({ persisted }) => {
    // The browser has kept this page in memory for its Back button.
    if (persisted && isOver()) {
      isLeaving.value = true;
      suspend();
      readPlace();
      location.reload();
    } else if (persisted) {
      void loadSession();
    }
  });
}

export async function loadSession(): Promise<void> {
  try {
    adopt(await get<Session>('session'));
  } catch (error) {
    sessionError.value = explain(error);
  }
}

export async function signIn(name: string, password: string): Promise<void> {
  const next = await post<Session>('session', { name, password });
  overview.value = null;
  announceSignIn();
  adopt(next);
}

export async function signOut(): Promise<void> {
  // The request still carries the old proof. Without it the cookie is useless, even if the server misses the request.
  const request = remove('session');
  replaceProof();
  leave();
  try {
    await request;
    location.reload();
  } catch {
    isSignOutUnconfirmed.value = true;
    isLeaving.value = false;
  }
}
