import { useEffect, useState } from 'preact/hooks';
import { type ApiError, explain, get, keyed, post } from '../api/client';
import type { Restored } from '../api/types';
import { Confirm } from '../parts/confirm';
import { Dialog } from '../parts/dialog';
import { plural } from '../parts/format';
import { Failure, Loading, tell } from '../parts/notice';

interface Props {
  prefix: string;
  revision: number;
  close: () => void;
  done: () => void;
}

const leftOut = ({ existing, skipped }: Restored) =>
  (existing > 0 ? ` Already present and left unchanged: ${plural(existing, 'key')}.` : '') +
  (skipped > 0 ? ` Skipped because of an expired lease or a released lock: ${plural(skipped, 'key')}.` : '');

/** Restores the keys that one revision deleted below a prefix, including those that the list has no room for. */
export function RestoreDeletion({ prefix, revision, close, done }: Props) {
  const [plan, setPlan] = useState<Restored | null>(null);
  const [error, setError] = useState<ApiError | null>(null);
  const [isBusy, setBusy] = useState(false);
  const query = { prefix: keyed(prefix), revision };
  const review = () => get<Restored>('restore', query).then(setPlan, (e) => setError(explain(e)));
  useEffect(() => void review(), []);
  const submit = async () => {
    setBusy(true);
    try {
      const result = await post<Restored>('restore', {}, query);
      tell(`Restored ${plural(result.restored, 'key')}.${leftOut(result)}`);
      done();
    } catch (e) {
      // Some keys may be back, so the dialog shows how many remain.
      await review();
      setError(explain(e));
      setBusy(false);
    }
  };
  return (
    <Dialog title="Restore this deletion?" close={close}>
      <form class="stacked">
        {error && <Failure error={error} />}
        {plan ? (
          <p>
            This restores <strong>{plural(plan.restored, 'key')}</strong> deleted at revision {revision}.{leftOut(plan)}
          </p>
        ) : (
          !error && <Loading what="the number of keys" lines={2} />
        )}
        <footer>
          <button type="button" onClick={close}>
            Cancel
          </button>
          <Confirm key={plan === null} question={plan?.restored ?? 0} isBusy={isBusy || !plan?.restored} press={submit}>
            {isBusy ? 'Restoring…' : `Restore ${plan ? plural(plan.restored, 'key') : ''}`}
          </Confirm>
        </footer>
      </form>
    </Dialog>
  );
}
