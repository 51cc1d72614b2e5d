import { useMemo, useState } from 'preact/hooks';
import { fromBase64 } from '../api/bytes';
import { ApiError, explain } from '../api/client';
import type { KeyValue } from '../api/types';
import { Confirm } from '../parts/confirm';
import { Dialog } from '../parts/dialog';
import { Diff } from '../parts/diff';
import { Icon } from '../parts/icon';
import { KeyName, printable } from '../parts/name';
import { Failure, tell } from '../parts/notice';
import { contentOf } from './forms';
import { isUnconfirmed, type Proposal, save } from './save';

interface Props {
  /** What the key holds as far as the page knows; null: it does not exist. */
  current: Pick<KeyValue, 'value' | 'modRevision' | 'lease'> | null;
  next: Proposal;
  title: string;
  close: () => void;
  done: () => void;
}

const holdsJson = (value: string): boolean => contentOf(fromBase64(value)).json !== undefined;

/** Shows what a write changes and does it, provided that nobody has changed the key meanwhile; then it shows the new difference. */
export function WriteDialog({ current, next: proposed, title, close, done }: Props) {
  const [dropsLease, setDropsLease] = useState(false);
  const next = dropsLease ? { ...proposed, lease: null } : proposed;
  const [against, setAgainst] = useState(current);
  const [isOvertaken, setOvertaken] = useState(false);
  const [error, setError] = useState<ApiError | null>(null);
  const [isBusy, setBusy] = useState(false);
  const breaksJson = useMemo(() => holdsJson(against?.value ?? '') && !holdsJson(next.value), [against, next.value]);
  const isRisky = isOvertaken || breaksJson || dropsLease;
  const verb = next.isRestore ? 'Restore' : 'Write';

  const write = async () => {
    setBusy(true);
    setError(null);
    try {
      const { revision, isNew } = await save(next, against?.modRevision ?? 0);
      tell(`${isNew ? 'Saved' : 'Already saved'} at revision ${revision}.`);
      done();
    } catch (e) {
      const failure = explain(e);
      if (failure.code === 'conflict') {
        setAgainst((failure.body as { current?: KeyValue | null }).current ?? null);
        setOvertaken(true);
      } else {
        setError(failure);
        setDropsLease(dropsLease || failure.code === 'leaseExpired');
      }
    } finally {
      setBusy(false);
    }
  };
  return (
    <Dialog title={title} close={close} wide>
      <p>
        <KeyName of={next.key} class="strong" />
      </p>
      {isOvertaken && (
        <div class="notice warn" role="alert">
          <Icon name="warning" />
          <div>
            <strong>{against ? `This key changed while you were editing, at revision ${against.modRevision}.` : 'This key was deleted while you were editing.'}</strong>
            <p>
              {isUnconfirmed(next.key) ? 'Your earlier attempt may have been written before that.' : 'Nothing has been written.'} Below is your value compared with the current one.
            </p>
          </div>
        </div>
      )}
      {breaksJson && (
        <div class="notice warn" role="alert">
          <Icon name="warning" />
          <strong>The current value is JSON, but the new one is not valid JSON.</strong>
        </div>
      )}
      {error && <Failure error={error} />}
      <Diff before={against?.value ?? ''} after={next.value} label="What changes" />
      {(against?.lease?.id ?? null) !== next.lease && (
        <p class="hint">
          {next.lease ? (
            <>
              The key expires with lease <code>{next.lease}</code>.
            </>
          ) : (
            'The key will no longer expire with its lease.'
          )}
        </p>
      )}
      <footer>
        <button type="button" onClick={close}>
          Back
        </button>
        <Confirm question={`${against?.modRevision} ${isOvertaken} ${dropsLease}`} isRisky={isRisky} isBusy={isBusy} press={write}>
          {dropsLease ? `${verb} without a lease` : isOvertaken ? 'Overwrite' : 'Write'}
        </Confirm>
      </footer>
    </Dialog>
  );
}

/** Undoes a deletion, unless somebody has made the key anew. */
export async function putBack(old: KeyValue, done: () => Promise<void>): Promise<void> {
  try {
    await save({ key: old.key, value: old.value, lease: old.lease?.id ?? null, isRestore: true }, 0);
    tell(`Restored ${printable(old.key)}.`);
    await done();
  } catch (e) {
    const failure = explain(e);
    tell(`Could not restore ${printable(old.key)}: ${failure.message}`);
  }
}
