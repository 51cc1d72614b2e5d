import type { ComponentChildren } from 'preact';
import type { Polled } from '../state/polled';
import { Icon } from './icon';
import { Failure, Loading } from './notice';

/** Labels data that one member served without a quorum. */
export const LocalData = () => (
  <div class="notice warn local" role="status">
    <Icon name="warning" />
    <div>
      <strong>Local data.</strong> The member has no leader, so this is its own copy and may be out of date.
    </div>
  </div>
);

interface Props<T> {
  of: Polled<T>;
  what: string;
  children: (data: T) => ComponentChildren;
}

/** Shows polled data. If the last request failed, it shows the error and grays out the earlier data. */
export function Loaded<T>({ of: { data, error, reload }, what, children }: Props<T>) {
  return (
    <>
      {error && <Failure error={error} retry={reload} />}
      {!data && !error && <Loading what={what} />}
      {data && <div class={error ? 'stale' : undefined}>{children(data)}</div>}
    </>
  );
}
