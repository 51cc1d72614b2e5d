import { Empty } from '../parts/notice';
import { session } from '../state/session';

/** In place of what other servers do not know, and netcd tells only to root. */
export const NotTold = ({ what }: { what: string }) =>
  session.value?.server.netcd ? (
    <Empty icon="lock" title="Requires the root role">
      {what} are restricted because they show other users' keys and addresses.
    </Empty>
  ) : (
    <Empty icon="info" title="Not available">
      {what} are available only in the console that a netcd member serves at /console.
    </Empty>
  );
