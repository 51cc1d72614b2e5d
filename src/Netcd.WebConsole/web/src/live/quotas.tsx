import type { LargestPrefixes, Quota } from '../api/types';
import { bytes, count } from '../parts/format';
import { printableText } from '../parts/name';
import { Bar, Table } from './table';

function amount(quota: Quota, value: number): string {
  return quota.resource === 'bytes'
    ? bytes(value)
    : quota.resource === 'write-rate'
      ? `${bytes(value)}/s`
      : count(value);
}

const shareOf = ({ used, limit }: Quota): number | null => (used === null || limit === 0 ? null : used / limit);

function Percentage({ of }: { of: Quota }) {
  const share = shareOf(of);
  if (share === null) {
    return <span class="none">–</span>;
  }
  return <span class={share >= 0.8 ? 'warned' : undefined}>{Math.floor(share * 100)}%</span>;
}

/** Lists the limits in force at this member, and how much of each is used. */
export const Quotas = ({ of }: { of: Quota[] }) => (
  <section class="below">
    <h2>Quotas</h2>
    <Table
      label="Quotas"
      rows={of}
      id={(quota) => `${quota.kind} ${quota.resource} ${quota.name}`}
      columns={[
        { title: 'Rule', of: (quota) => <bdi dir="auto">{`${quota.kind} ${printableText(quota.name)}`}</bdi> },
        { title: 'Quota', of: (quota) => quota.resource },
        { title: 'Used', of: (quota) => (quota.used === null ? null : amount(quota, quota.used)), isFigure: true },
        { title: 'Limit', of: (quota) => amount(quota, quota.limit), isFigure: true },
        { title: '', of: (quota) => <Bar share={Math.min(1, shareOf(quota) ?? 0)} />, isWide: true },
        { title: 'Use', of: (quota) => <Percentage of={quota} />, isFigure: true },
      ]}
    />
  </section>
);

/** Lists the users with the most leases, which take space too. */
export const LeaseCounts = ({ of }: { of: LargestPrefixes['leases'] }) => (
  <section class="below">
    <h2>Leases by user</h2>
    <Table
      label="Leases by user"
      rows={of}
      id={(row) => row.user}
      columns={[
        { title: 'User', of: (row) => (row.user ? <bdi dir="auto">{printableText(row.user)}</bdi> : <em>unknown</em>) },
        { title: 'Leases', of: (row) => count(row.leases), isFigure: true },
      ]}
    />
  </section>
);
