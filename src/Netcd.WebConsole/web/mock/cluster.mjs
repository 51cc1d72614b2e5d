// A cluster that exists only here. It answers as docs/reference/console.md says.
const base64 = (text) => Buffer.from(text).toString('base64');
const plain = (query) => Buffer.from(query ?? '', 'base64url');

let scenario = 'healthy';
let user = null;
export function choose(name) {
  scenario = name;
  user = null;
}

let revision = 48_211;
/** Changes by key, the oldest first. */
const store = new Map();
const listeners = new Set();

function write(key, value, lease = null, at = ++revision) {
  const changes = store.get(key) ?? [];
  const last = changes.at(-1);
  const version = value === null ? 0 : (last?.version ?? 0) + 1;
  changes.push({ revision: at, kind: value === null ? 'delete' : 'put', value: value === null ? null : Buffer.from(value), version, lease });
  store.set(key, changes);
  for (const listener of listeners) {
    listener({
      revision: at,
      kind: value === null ? 'delete' : 'put',
      key: base64(key),
      value: value === null ? null : base64(value),
      previous: last?.value ? last.value.toString('base64') : null,
      lease,
      at: Date.now(),
    });
  }
}

const config = (replicas, level) =>
  JSON.stringify({
    name: 'checkout',
    replicas,
    log: { level, json: true },
    limits: { cpu: '500m', memory: '256Mi' },
    build: 9007199254740993,
    regions: ['eu-west-1', 'us-east-2'],
  });
write('/config/checkout/service.json', config(2, 'info').replace('9007199254740992', '9007199254740993'));
write('/config/checkout/service.json', config(3, 'info'));
write('/config/checkout/service.json', config(3, 'debug'));
write('/config/checkout/service.json', config(5, 'warn'));
write('/config/checkout/banner', 'Back at 10:00\nThank you for your patience.\n');
write('/config/search/index.yaml', 'shards: 12\nreplicas: 2\nrefresh: 30s\n');
write('/config/search/old-index.yaml', 'shards: 4\n');
write('/config/search/old-index.yaml', null);
write('/config/payments/token', null);
for (let i = 0; i < 420; i++) {
  write(`/services/web/10.0.${i >> 8}.${i & 255}:8080`, JSON.stringify({ weight: 10, zone: 'a' }), '694d8f1c0a2b3e10');
}
write('/locks/reindex/694d8f1c0a2b3e11', 'worker-3', '694d8f1c0a2b3e11');
write('odd/<img src=x onerror=alert(1)>', '<script>alert(1)</script>');
write('odd/"quotes" & \'more\'', 'x');
write('odd/emoji 👩‍🚀 🚀', 'to the moon');
write('odd/שלום עולם', 'ערך');
write('odd/\u202Egnp.exe', 'direction');
write('odd/tab\tand\nline', 'x');
write('odd/empty', '');
write('odd/large.json', JSON.stringify(Array.from({ length: 14_000 }, (_, i) => ({ id: i, name: 'item ' + i, tags: ['a', 'b'], price: i * 1.25, note: 'some words about it' }))));
write('odd/one line', 'x'.repeat(1_500_000));
write('odd/binary', Buffer.from(Array.from({ length: 400 }, (_, i) => (i * 7) & 255)));

const current = (key) => (store.get(key)?.at(-1)?.kind === 'put' ? store.get(key).at(-1) : null);
const living = () => [...store.keys()].filter(current).sort();

const below = (query) => living().filter((key) => key.startsWith(plain(query.get('prefix')).toString()));

function describe(key) {
  const at = current(key);
  return (
    at && {
      key: base64(key),
      value: at.value.toString('base64'),
      createRevision: store.get(key)[0].revision,
      modRevision: at.revision,
      version: at.version,
      lease: at.lease && { id: at.lease, ttl: 60, remaining: 42, keys: 420 },
      decoded: null,
      isWatched: 3,
      modifiedAt: Date.now() - 400_000,
    }
  );
}

const member = (name, more) => ({
  id: '8e9e05c52164694' + name,
  name: 'etcd-' + name,
  isLeader: false,
  isLearner: false,
  state: 'ok',
  version: '3.6.4',
  clientUrls: [`https://etcd-${name}.example:2379`],
  dbSize: 1_310_720_000,
  dbSizeInUse: 917_504_000,
  dbQuota: 2_147_483_648,
  raftTerm: 14,
  raftIndex: 9_182_344,
  lag: 0,
  roundTripMs: 0.62,
  syncMs: 1.4,
  lastSeen: Date.now(),
  errors: [],
  ...more,
});
const gone = { state: 'down', lastSeen: Date.now() - 47_000, roundTripMs: null, syncMs: null, lag: null, raftIndex: null, errors: ['connection refused'] };

function overview() {
  const known = { revision, keys: living().length, at: Date.now() };
  const backup = {
    severity: 'info',
    title: 'No backup is known',
    reason: 'This cluster has not sent a snapshot to anybody since it started.',
    command: 'etcdctl snapshot save backup.db',
    member: null,
  };
  const quota = {
    severity: 'warning',
    title: 'The quota is reached in 6 days',
    reason: 'The database grows by 130 MB a day and may have 2 GB. At the quota the cluster refuses writes.',
    command: 'etcdctl compact 48000 && etcdctl defrag --cluster',
    member: null,
  };
  switch (scenario) {
    case 'degraded':
      return {
        ...known,
        state: 'degraded',
        sentence: 'Degraded. 2 of 3 members up. One more failure stops writes.',
        canFail: 0,
        next: { text: 'Restart etcd-c. Last seen 47 s ago.', command: 'systemctl restart etcd   # on etcd-c' },
        members: [member('a', { isLeader: true }), member('b', { state: 'slow', syncMs: 184, roundTripMs: 212, lag: 1_204 }), member('c', gone)],
        risks: [
          { severity: 'critical', title: 'No redundancy', reason: 'When one more member fails, the cluster refuses reads and writes.', command: null, member: null },
          { severity: 'warning', title: 'Slow disk', reason: 'A sync of the log takes 184 ms on average; 10 ms are good.', command: null, member: 'etcd-b' },
          quota,
          backup,
        ],
      };
    case 'down':
      return {
        ...known,
        state: 'down',
        sentence: 'Quorum lost: 1 of 3 members up, 2 needed.',
        canFail: 0,
        next: { text: 'Restart etcd-b or etcd-c.', command: 'systemctl start etcd   # on etcd-b' },
        members: [member('a', { errors: ['no leader'] }), member('b', gone), member('c', gone)],
        risks: [backup],
      };
    default:
      return {
        ...known,
        state: 'healthy',
        sentence: 'Healthy. 3 of 3 members up; tolerates 1 failure.',
        canFail: 1,
        next: null,
        members: [member('a', { isLeader: true }), member('b', { roundTripMs: 0.81 }), member('c', { syncMs: 2.1 })],
        risks: [quota, backup],
      };
  }
}

const series = () => ({
  every: 5000,
  points: Array.from({ length: 720 }, (_, i) => ({
    at: Date.now() - (720 - i) * 5000,
    putsPerSecond: 320 + 90 * Math.sin(i / 60) + ((i * 7919) % 40),
    readsPerSecond: 2100 + 500 * Math.sin(i / 90 + 1) + ((i * 104729) % 220),
    latencyMs: 4 + ((i * 13) % 7) + (i > 500 && i < 520 ? 90 : 0),
    errorsPerSecond: i > 500 && i < 510 ? 12 : 0,
    dbSize: 1.28e9 + i * 42_000,
    roundTripMs: 0.6 + ((i * 31) % 17) / 60 + (i > 500 && i < 520 ? 4 : 0),
  })),
});

const slow = (ago, what, key, ms) => ({
  at: Date.now() - ago,
  what,
  key: key && base64(key),
  durationMs: ms,
  client: '10.0.4.17',
  stages: [
    { name: 'waiting for the log to sync', ms: ms * 0.78 },
    { name: 'waiting for other members', ms: ms * 0.14 },
    { name: 'applying', ms: ms * 0.08 },
  ],
});
const live = () => ({
  locks: [{ name: '/locks/reindex', key: base64('/locks/reindex/694d8f1c0a2b3e11'), holder: 'worker-3', lease: '694d8f1c0a2b3e11', heldMs: 754_000, ttl: 30, waiting: 2 }],
  leases: { total: 1_204, soonest: [8, 17, 29, 42, 55].map((s, i) => ({ id: '694d8f1c0a2b3e1' + i, ttl: 60, remaining: s, keys: i * 3 + 1 })) },
  slow: [
    slow(4_000, 'Put', '/config/checkout/service.json', 412),
    slow(9_000, 'Txn', '/locks/reindex/694d8f1c0a2b3e11', 288),
    slow(31_000, 'Put', '/services/web/10.0.0.4:8080', 190),
  ],
  clients: [
    { address: '10.0.4.17', user: 'checkout', requestsPerSecond: 812, bytesPerSecond: 1_420_000 },
    { address: '10.0.4.22', user: null, requestsPerSecond: 95, bytesPerSecond: 82_000 },
  ],
  watchers: 214,
  largest: [
    { prefix: base64('odd/'), keys: 9, bytes: 2_900_000 },
    { prefix: base64('/services/'), keys: 420, bytes: 21_000 },
    { prefix: base64('/config/'), keys: 3, bytes: 400 },
  ],
  largestIsSample: true,
});

function level(query) {
  const prefix = plain(query.get('prefix')).toString();
  const entries = [];
  for (const key of living().filter((k) => k.startsWith(prefix))) {
    const end = key.indexOf('/', prefix.length);
    const name = end < 0 ? key : key.slice(0, end + 1);
    if (end >= 0 && entries.at(-1)?.key === base64(name)) {
      entries.at(-1).count++;
    } else if (end >= 0) {
      entries.push({ name: name.slice(prefix.length), key: base64(name), isPrefix: true, count: 1 });
    } else {
      const at = current(key);
      entries.push({ name: key.slice(prefix.length), key: base64(key), isPrefix: false, modRevision: at.revision, version: at.version, lease: at.lease });
    }
  }
  const from = query.has('after') ? entries.findIndex((e) => e.key === plain(query.get('after')).toString('base64')) + 1 : 0;
  const page = entries.slice(from, from + Number(query.get('limit') ?? 200));
  return { revision, total: living().filter((k) => k.startsWith(prefix)).length, entries: page, next: from + page.length < entries.length ? page.at(-1).key : null };
}

const ok = (json) => ({ status: 200, json });
const no = (status, code, error, remedy = null, more = {}) => ({ status, json: { error, remedy, code, ...more } });

export function answer(method, call, query, body) {
  const key = plain(body?.key ?? query.get('key')).toString();
  if (scenario === 'silent') {
    return { status: 0 };
  }
  switch (`${method} ${call}`) {
    case 'POST session':
      if (body.password !== 'secret') {
        return no(401, 'unauthenticated', 'Incorrect username or password.');
      }
      user = body.name;
      break;
    case 'DELETE session':
      user = null;
      return { status: 204 };
    case 'GET overview':
      return ok(overview());
    case 'GET series':
      return ok(series());
    case 'GET live':
      return ok(live());
    case 'GET largest':
      return ok({
        largest: live().largest.map((entry) => ({ ...entry, isPrefix: true, historyBytes: 90_000, revisions: 40 })),
        mostHistory: [],
        quotas: [{ kind: 'prefix', name: '/shop/', resource: 'bytes', limit: 100e6, used: 84e6 }],
        leases: [{ user: 'shop', leases: 12 }],
        isEstimate: false,
        omitted: 0,
        isLocal: false,
      });
    case 'GET load': {
      const cost = { prefix: '/services/', writtenBytes: 9_000, cpuMs: 12, waitMs: 3, refused: 0, watches: 107 };
      const rows = live().clients.map((c) => ({ ...c, ...cost, requests: 95, readBytes: c.bytesPerSecond }));
      return ok({ rows, missing: [] });
    }
    case 'GET lease': {
      const keys = living().filter((k) => current(k).lease === query.get('id'));
      const lease = { id: query.get('id'), ttl: 60, remaining: 42, keys: keys.length };
      return ok({ lease, keys: keys.map(base64), isComplete: true });
    }
    case 'GET users': {
      const permissions = [{ type: 'read', key: base64('/config/'), rangeEnd: base64('/config0'), isPrefix: true }];
      const users = [{ name: 'checkout', roles: ['config'] }];
      return ok({ users, roles: [{ name: 'config', permissions }], isComplete: true });
    }
    case 'GET export':
      return ok({ revision, keys: below(query).map(describe), next: null, isLocal: false });
    case 'DELETE keys':
      return ok({ deleted: below(query).map((k) => write(k, null)).length, revision });
    case 'GET keys':
      return ok(level(query));
    case 'GET search': {
      const found = living().filter((k) => k.toLowerCase().includes(query.get('q').toLowerCase()));
      return ok({ matches: found.slice(0, 100).map((k) => ({ key: base64(k), modRevision: current(k).revision })), scanned: living().length, next: null });
    }
    case 'GET key':
      return current(key) ? ok(describe(key)) : no(404, 'notFound', 'The key does not exist.');
    case 'PUT key':
      if (body.ifRevision !== null && body.ifRevision !== (current(key)?.revision ?? 0)) {
        return no(409, 'conflict', 'The key has changed.', null, { current: describe(key) });
      }
      write(key, Buffer.from(body.value, 'base64'), body.lease);
      return ok({ revision });
    case 'DELETE key':
      write(key, null);
      return ok({ revision, deleted: 1 });
    case 'GET history':
      return ok({
        compactedAt: 48_000,
        isComplete: true,
        changes: (store.get(key) ?? []).map((c) => ({ ...c, at: Date.now() - (revision - c.revision) * 1500, value: c.value?.toString('base64') ?? null })).reverse(),
      });
    case 'GET restore':
    case 'POST restore': {
      const prefix = plain(query.get('prefix')).toString();
      const deletedAt = Number(query.get('revision'));
      const gone = [...store]
        .filter(([k, c]) => !current(k) && k.startsWith(prefix) && c.at(-1)?.revision === deletedAt);
      if (method === 'POST') gone.forEach(([k, c]) => write(k, c.at(-2).value));
      return ok({ restored: gone.length, existing: 0, skipped: 0 });
    }
    case 'GET deleted':
      return ok({
        compactedAt: 48_000,
        isComplete: true,
        keys: [...store]
          .filter(([k, c]) => !current(k) && k.startsWith(plain(query.get('prefix')).toString()) && c.length > 0)
          .map(([k, c]) => ({ key: base64(k), deletedAt: c.at(-1).revision, deletionSize: 1, lease: null, at: Date.now() - 900_000, lastValue: c.at(-2)?.value?.toString('base64') ?? null })),
      });
  }
  const isOpen = scenario !== 'login' || user !== null;
  return ok({
    authEnabled: scenario === 'login',
    user,
    needsLogin: !isOpen,
    readOnly: false,
    canWrite: isOpen,
    writable: [{ start: 'AA==', end: null }],
    server: { version: '3.6.4', netcd: '1.0.0', clusterId: 'cdf818194e3a8c32' },
  });
}

export function watch(prefix, send) {
  const listener = (change) => Buffer.from(change.key, 'base64').toString().startsWith(plain(prefix).toString()) && send(change);
  listeners.add(listener);
  return () => listeners.delete(listener);
}

// Something always happens.
let beat = 0;
setInterval(() => {
  beat++;
  write(`/services/web/10.0.0.${beat % 7}:8080`, JSON.stringify({ weight: 10 + (beat % 5), zone: 'a' }), '694d8f1c0a2b3e10');
}, 1_500);
