import { SignIn } from '../sign-in';
import { useFeed } from '../state/clock';
import { isWithheld, loadOverview, loadSeries, overview, overviewError, series } from '../state/overview';
import { Failure, Loading } from '../parts/notice';
import { link } from '../state/route';
import { session, sessionError } from '../state/session';
import { Charts } from './charts';
import { Events } from './events';
import { Members } from './members';
import { Risks } from './risks';
import { Status } from './status';

export function OverviewView() {
  const needsLogin = session.value?.needsLogin === true;
  useFeed(5_000, loadOverview, [needsLogin]);
  const shown = overview.value;
  // A short series is refreshed sooner, and a change of state must show in the charts immediately.
  useFeed(series.value && series.value.points.length > 12 ? 60_000 : 15_000, loadSeries, [shown?.state]);
  // Nobody can sign in without a quorum, so an outage is shown instead of the form.
  if (needsLogin && shown?.state !== 'down') {
    return <SignIn />;
  }
  if (!shown || (isWithheld.value && !session.value && !sessionError.value)) {
    return <main class="page">{overviewError.value ? <Failure error={overviewError.value} retry={loadOverview} /> : <Loading what="the cluster" lines={8} />}</main>;
  }
  return (
    <main class={`page overview${overviewError.value ? ' stale' : ''}`}>
      <Status of={shown} error={overviewError.value} />
      {shown.members.length > 0 ? (
        <>
          <Members of={shown.members} />
          <div class="findings">
            <Risks of={shown.risks} isChecked={shown.state === 'healthy' && !overviewError.value} />
            <Events of={shown} />
          </div>
          <Charts />
        </>
      ) : (
        needsLogin && (
          <p class="hint">
            <a href={link('keys')}>Sign in</a> to see the members and their metrics.
          </p>
        )
      )}
      <About />
    </main>
  );
}

/** Who answers. */
function About() {
  const server = session.value?.server;
  return server ? (
    <footer class="about">
      {server.netcd && <span>netcd {server.netcd}</span>}
      <span>etcd {server.version}</span>
      <span>
        cluster <code>{server.clusterId}</code>
      </span>
    </footer>
  ) : null;
}
