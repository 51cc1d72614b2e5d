import { effect, signal } from '@preact/signals';

/** Whether the user has allowed changes in this tab. Looking around must never change anything by accident. */
export const isUnlocked = signal(sessionStorage.getItem('unlocked') === 'yes');
effect(() => sessionStorage.setItem('unlocked', isUnlocked.value ? 'yes' : 'no'));

/** Takes the user's decision while the page asks whether to allow changes. */
export const decide = signal<((isAllowed: boolean) => void) | null>(null);

/** Returns whether changes are allowed. A read-only tab asks the user first. */
export async function mayChange(): Promise<boolean> {
  if (!isUnlocked.value) {
    isUnlocked.value = await new Promise<boolean>((resolve) => (decide.value = resolve));
    decide.value = null;
  }
  return isUnlocked.value;
}
