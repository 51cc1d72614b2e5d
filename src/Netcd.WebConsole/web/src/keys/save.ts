import { explain, put } from '../api/client';
import type { KeyValue } from '../api/types';

export interface Proposal {
  key: string;
  value: string;
  lease: string | null;
  /** Whether this recreates a deleted key. The server then refuses a lock and a lease that has ended. */
  isRestore?: boolean;
}

/** The keys whose last write had no clear result. */
const unconfirmed = new Set<string>();

export const isUnconfirmed = (key: string): boolean => unconfirmed.has(key);

const leaseNumber = (id: string | null | undefined): string => (id ?? '').replace(/^0+/, '').toLowerCase();

/**
 * Writes a key if it is still at a revision. A key that already has the proposed content is no conflict, because that
 * is what a retry finds after a lost response, also one that the browser makes by itself.
 */
export async function save(next: Proposal, ifRevision: number): Promise<{ revision: number; isNew: boolean }> {
  let result;
  try {
    result = { ...(await put<{ revision: number }>('key', { ...next, ifRevision })), isNew: true };
  } catch (error) {
    const failure = explain(error);
    const current = failure.code === 'conflict' ? (failure.body as { current?: KeyValue | null }).current : null;
    if (current?.value !== next.value || leaseNumber(current.lease?.id) !== leaseNumber(next.lease)) {
      if (failure.code === 'unavailable') {
        unconfirmed.add(next.key);
      }
      throw error;
    }
    result = { revision: current.modRevision, isNew: false };
  }
  unconfirmed.delete(next.key);
  return result;
}
