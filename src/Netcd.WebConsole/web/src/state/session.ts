import { computed, effect, signal } from '@preact/signals';
import { ApiError, explain, get, post, remove, signedOut } from '../api/client';
import type { Session } from '../api/types';
import { overview } from './overview';

export const session = signal<Session | null>(null);
export const sessionError = signal<ApiError | null>(null);

/** Whether the viewer has unlocked changes. Looking around must never change anything by accident. */
export const isUnlocked = signal(sessionStorage.getItem('unlocked') === 'yes');
effect(() => sessionStorage.setItem('unlocked', isUnlocked.value ? 'yes' : 'no'));

export const mayWrite = computed(() => session.value?.canWrite === true && !session.value.readOnly);

/** What the viewer wants to change while changes are locked: the page asks first. */
export const locked = signal<(() => void) | null>(null);

export function whenUnlocked(run: () => void): void {
  if (isUnlocked.value) {
    run();
  } else {
    locked.value = run;
  }
}

export async function loadSession(): Promise<void> {
  try {
    session.value = await get<Session>('session');
    signedOut.value = false;
    sessionError.value = null;
  } catch (error) {
    sessionError.value = explain(error);
  }
}

export async function signIn(name: string, password: string): Promise<void> {
  session.value = await post<Session>('session', { name, password });
  overview.value = null;
  signedOut.value = false;
}

export async function signOut(): Promise<void> {
  await remove('session');
  isUnlocked.value = false;
  await loadSession();
}
