import type { Permission, Users } from '../api/types';
import { Table } from '../live/table';
import { Loaded } from '../parts/freshness';
import { KeyName, Name } from '../parts/name';
import { Empty } from '../parts/notice';
import { usePolled } from '../state/polled';
import { session } from '../state/session';

/** A single zero byte in base64, which etcd uses for the start and the end of all keys. */
const OPEN_END = 'AA==';
const ACTIONS = { read: 'Read', write: 'Write', readwrite: 'Read and write' } as const;

function Scope({ of: { key, rangeEnd, isPrefix } }: { of: Permission }) {
  const first = <KeyName of={key} class="strong" />;
  if (rangeEnd === OPEN_END) {
    return key === OPEN_END ? <>all keys</> : <>all keys from {first}</>;
  }
  if (rangeEnd === '' || isPrefix) {
    return (
      <>
        {isPrefix ? 'prefix' : 'key'} {first}
      </>
    );
  }
  return (
    <>
      keys from {first} up to, but excluding, <KeyName of={rangeEnd} class="strong" />
    </>
  );
}

function Permissions({ of: { name, permissions } }: { of: Users['roles'][0] }) {
  if (name === 'root' || permissions.length === 0) {
    return <>{name === 'root' ? 'Full access' : 'None'}</>;
  }
  return (
    <ul>
      {permissions.map((permission) => (
        <li key={`${permission.key} ${permission.rangeEnd}`}>
          {ACTIONS[permission.type]} <Scope of={permission} />
        </li>
      ))}
    </ul>
  );
}

const Lists = ({ of: { users, roles, isComplete } }: { of: Users }) => (
  <div class="stacked">
    {!isComplete && <p class="hint">This list is partial. Only root can see other users, and at most 500 are shown.</p>}
    <Table
      label="Users"
      rows={users}
      id={(user) => user.name}
      columns={[
        { title: 'User', of: (user) => <Name of={user.name} /> },
        { title: 'Roles', of: (user) => <bdi>{user.roles.join(', ') || 'None'}</bdi>, isWide: true },
      ]}
    />
    <Table
      label="Roles"
      rows={roles}
      id={(role) => role.name}
      columns={[
        { title: 'Role', of: (role) => <Name of={role.name} /> },
        { title: 'Permissions', of: (role) => <Permissions of={role} />, isWide: true },
      ]}
    />
  </div>
);

/** Shows the cluster's users and roles. It changes nothing. */
export const UsersView = () => (
  <main class="page users">
    <header class="page-title">
      <h1>Users and roles</h1>
      <p>
        {session.value?.authEnabled === false && 'Authentication is disabled, so every client has full access. '}
        To make changes, use <code>etcdctl user</code> and <code>etcdctl role</code>.
      </p>
    </header>
    <Loaded of={usePolled<Users>(60_000, 'users')} what="the users">
      {(all) =>
        all.users.length + all.roles.length > 0 ? <Lists of={all} /> : <Empty icon="user" title="No users or roles" />
      }
    </Loaded>
  </main>
);
