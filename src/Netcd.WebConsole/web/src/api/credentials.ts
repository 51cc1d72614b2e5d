// Browsers send cookies to every port of a host, so a cookie alone must not open the console. These secrets stay in
// localStorage, which only this origin can read.

const KEY = 'netcd-console-key';
const PROOF = 'netcd-console-proof';
const SIGN_IN = 'netcd-console-sign-in';

/** Moves the key that `etcdctl console` puts into the address to the storage, so that copied links lack it. */
export function takeKeyFromAddress(): void {
  const key = /^#key=([0-9a-f]+)$/.exec(location.hash)?.[1];
  if (key) {
    localStorage.setItem(KEY, key);
    history.replaceState(null, '', location.pathname + location.search);
  }
}

export const randomId = (): string => crypto.getRandomValues(new Uint32Array(8)).join('-');

/** Replaces the random value to which the server binds this browser's sign-ins, which makes them all unusable. */
export function replaceProof(): string {
  const value = randomId();
  localStorage.setItem(PROOF, value);
  return value;
}

export const proof = (): string => localStorage.getItem(PROOF) || replaceProof();

/** Notifies this browser's other tabs, which share the new sign-in. */
export const announceSignIn = (): void => localStorage.setItem(SIGN_IN, randomId());

/** Listens for the sign-ins and sign-outs of other tabs. */
export function followOtherTabs(onSignIn: () => void, onSignOut: () => void): void {
  addEventListener('storage', ({ key, oldValue }) => {
    if (key === SIGN_IN) {
      onSignIn();
    } else if (key === PROOF && oldValue !== null) {
      onSignOut();
    }
  });
}

/** Returns the headers that every API call needs. */
export function credentials(): Record<string, string> {
  const key = localStorage.getItem(KEY);
  return { 'X-Netcd-Console-Proof': proof(), ...(key ? { 'X-Netcd-Console-Key': key } : {}) };
}
