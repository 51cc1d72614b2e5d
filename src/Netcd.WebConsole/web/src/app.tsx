import { useEffect, useErrorBoundary } from 'preact/hooks';
import { lastAnswer, refreshes, signedOut, silentSince } from './api/client';
import { decide, isUnlocked } from './api/permission';
import { DeletedView } from './history/deleted';
import { HistoryView } from './history/history';
import { KeysView } from './keys/keys';
import { LiveView } from './live/live';
import { OverviewView } from './overview/overview';
import { Dialog } from './parts/dialog';
import { span, time } from './parts/format';
import { Icon, type IconName, Logo } from './parts/icon';
import { printable } from './parts/name';
import { Failure, Loading, Toasts } from './parts/notice';
import { SignIn } from './sign-in';
import { HEADER, now, useFeed } from './state/clock';
import { loadOverview, overview, overviewError } from './state/overview';
import { isCutOff, keyAt, link, place } from './state/route';
import { isLeaving, loadSession, mayWrite, session, sessionError, signOut } from './state/session';
import { type Theme, theme } from './state/theme';
import { UsersView } from './users/users';

const VIEWS: { path: string; title: string; icon: IconName }[] = [
  { path: '', title: 'Overview', icon: 'overview' },
  { path: 'keys', title: 'Keys', icon: 'keys' },
  { path: 'history', title: 'History', icon: 'history' },
  { path: 'live', title: 'Live', icon: 'live' },
  { path: 'users', title: 'Users', icon: 'user' },
];

/** Following the link would add an entry to the tab's history. */
function skipToContent(event: MouseEvent): void {
  event.preventDefault();
  document.getElementById('content')!.focus();
}

export function App() {
  useEffect(() => void loadSession(), []);
  const { path } = place.value;
  const first = path.split('/')[0];
  const view = VIEWS.find((v) => v.path === first);
  const state = overview.value?.state;
  const isSignedIn = session.value?.needsLogin === false;
  const key = isSignedIn ? keyAt(place.value.query, 'key') : null;
  const title = `${state === 'down' ? 'DOWN · ' : state === 'degraded' ? 'Degraded · ' : ''}${key ? printable(key) : (view?.title ?? 'Not found')} · netcd`;
  useEffect(() => void (document.title = title), [title]);

  return (
    <>
      <a class="skip" href="#content" onClick={skipToContent}>
        Skip to content
      </a>
      <Header current={first!} />
      <Silence />
      <div id="content" tabIndex={-1} class={silentSince.value === null ? undefined : 'stale'}>
        {isLeaving.value ? (
          <main class="page">
            <Loading what="the console" lines={8} />
          </main>
        ) : first === '' ? (
          <OverviewView /> // tells how the cluster is even when it is too ill to say who looks
        ) : !session.value ? (
          <main class="page">{sessionError.value ? <Failure error={sessionError.value} retry={loadSession} /> : <Loading what="the console" lines={8} />}</main>
        ) : !isSignedIn ? (
          <SignIn />
        ) : (
          <View name={first!} path={path} />
        )}
      </div>
      <AskUnlock />
      {isSignedIn && <Toasts />}
    </>
  );
}

function View({ name, path }: { name: string; path: string }) {
  const [error, reset] = useErrorBoundary((cause) => console.error(cause));
  useEffect(() => void (error && reset()), [place.value]);
  if (error || isCutOff(place.value.query)) {
    return <DeadEnd title={error ? 'This page cannot be shown' : 'This link is incomplete'} />;
  }
  switch (name) {
    case 'keys':
      return <KeysView />;
    case 'history':
      return <History query={place.value.query} />;
    case 'live':
      return <LiveView part={path.split('/')[1] ?? ''} />;
    case 'users':
      return <UsersView />;
    default:
      return <DeadEnd title="Page not found" />;
  }
}

/** Each key and each list gets a new component, so that neither its data nor a late response reaches the next. */
function History({ query }: { query: URLSearchParams }) {
  const key = keyAt(query, 'key');
  return key ? <HistoryView key={key} /> : <DeletedView key={`${keyAt(query, 'prefix')} ${query.get('before')}`} />;
}

const DeadEnd = ({ title }: { title: string }) => (
  <main class="page">
    <h1>{title}</h1>
    <p>
      <a href={link('')}>Go to the overview</a>
    </p>
  </main>
);

function Header({ current }: { current: string }) {
  return (
    <header class="bar">
      <a class="brand" href={link('')} aria-label="netcd, overview">
        <Logo />
        <span>netcd</span>
      </a>
      <nav aria-label="Views">
        {VIEWS.map((view) => (
          <a key={view.path} href={link(view.path)} aria-current={view.path === current ? 'page' : undefined}>
            <Icon name={view.icon} />
            <span>{view.title}</span>
          </a>
        ))}
      </nav>
      <div class="tools">
        {current !== '' && <Pulse />}
        <Lock />
        <Account />
        <ThemeSwitch />
      </div>
    </header>
  );
}

/** The state of the cluster, which no view hides. */
function Pulse() {
  const needsLogin = session.value?.needsLogin === true;
  useFeed(5_000, loadOverview, [needsLogin, signedOut.value, refreshes.value], HEADER);
  const state = overview.value && (overviewError.value ? 'unknown' : overview.value.state);
  return state && !(needsLogin && state === 'unknown') ? (
    <a class={`pulse ${state}`} href={link('')} title={overview.value!.sentence}>
      <span class="dot" />
      <span>{state}</span>
    </a>
  ) : null;
}

function Lock() {
  if (!mayWrite.value) {
    return session.value?.readOnly ? (
      <span class="state" title="This console was started read-only.">
        <Icon name="lock" />
        <span>read-only</span>
      </span>
    ) : null;
  }
  return (
    <button
      type="button"
      class={`state${isUnlocked.value ? ' open' : ''}`}
      aria-pressed={isUnlocked.value}
      title={isUnlocked.value ? 'Changes are allowed. Click to make this tab read-only.' : 'This tab is read-only. Click to allow changes.'}
      onClick={() => (isUnlocked.value = !isUnlocked.value)}
    >
      <Icon name={isUnlocked.value ? 'unlock' : 'lock'} />
      <span>{isUnlocked.value ? 'editing' : 'read-only'}</span>
    </button>
  );
}

function AskUnlock() {
  const respond = decide.value;
  const close = () => respond?.(false);
  return respond ? (
    <Dialog title="Allow changes?" close={close}>
      <p>This tab is read-only. If you allow changes, it can write and delete keys until you lock it again at the top of the page.</p>
      <footer>
        <button type="button" autofocus onClick={close}>
          Stay read-only
        </button>
        <button type="button" class="primary" onClick={() => respond(true)}>
          Allow changes
        </button>
      </footer>
    </Dialog>
  ) : null;
}

const Account = () =>
  session.value?.user ? (
    <button type="button" class="state" title="Sign out" aria-label={`Sign out ${session.value.user}`} onClick={signOut}>
      <bdi>{session.value.user}</bdi>
      <Icon name="leave" />
    </button>
  ) : null;

const THEMES: { [name in Theme]: { next: Theme; icon: IconName; title: string } } = {
  system: { next: 'light', icon: 'system', title: 'Theme: system' },
  light: { next: 'dark', icon: 'sun', title: 'Theme: light' },
  dark: { next: 'system', icon: 'moon', title: 'Theme: dark' },
};

function ThemeSwitch() {
  const { next, icon, title } = THEMES[theme.value];
  return (
    <button type="button" class="bare" aria-label={title} title={title} onClick={() => (theme.value = next)}>
      <Icon name={icon} />
    </button>
  );
}

/** A member that is silent: for how long, and how old what is shown is. */
function Silence() {
  const since = silentSince.value;
  return (
    <div role="status">
      {since !== null && (
        <p class="silence">
          <Icon name="warning" />
          This member has not responded for {span(now.value - (lastAnswer.value ?? since))}.{lastAnswer.value !== null && ` The data shown is from ${time(lastAnswer.value)}.`}
        </p>
      )}
    </div>
  );
}
