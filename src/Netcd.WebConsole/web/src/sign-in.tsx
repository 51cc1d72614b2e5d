import { useState } from 'preact/hooks';
import { ApiError, explain } from './api/client';
import { takeFocus } from './parts/focus';
import { Failure } from './parts/notice';
import { isSignOutUnconfirmed, signIn } from './state/session';

export function SignIn() {
  const [error, setError] = useState<ApiError | null>(null);
  const [isBusy, setBusy] = useState(false);
  const submit = async (event: SubmitEvent) => {
    event.preventDefault();
    const form = new FormData(event.currentTarget as HTMLFormElement);
    setBusy(true);
    try {
      await signIn(String(form.get('name')), String(form.get('password')));
    } catch (e) {
      setError(explain(e));
    } finally {
      setBusy(false);
    }
  };
  return (
    <main class="page sign-in">
      <form onSubmit={submit}>
        <h1>Sign in</h1>
        <p>Sign in with an etcd user.</p>
        {isSignOutUnconfirmed.value && (
          <p class="notice warn" role="status">
            The member did not confirm the sign-out. This browser can no longer use that session.
          </p>
        )}
        {error && <Failure error={error} />}
        <label>
          User
          <input name="name" autocomplete="username" autocapitalize="off" spellcheck={false} required ref={takeFocus} />
        </label>
        <label>
          Password
          <input name="password" type="password" autocomplete="current-password" required />
        </label>
        <button type="submit" class="primary" disabled={isBusy}>
          {isBusy ? 'Signing in …' : 'Sign in'}
        </button>
        <p class="hint">
          With a client certificate you do not need to sign in. If one is installed, your browser asks you to select it
          when the page opens.
        </p>
      </form>
    </main>
  );
}
