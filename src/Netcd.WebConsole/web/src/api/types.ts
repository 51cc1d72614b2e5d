// The answers of the console's JSON API; docs/reference/console.md describes them. Keys and values are base64 of their bytes.

export interface Session {
  authEnabled: boolean;
  user: string | null;
  needsLogin: boolean;
  readOnly: boolean;
  canWrite: boolean;
  writable: { start: string; end: string | null }[];
  server: { version: string; netcd: string | null; clusterId: string };
}

export interface Member {
  id: string;
  name: string;
  isLeader: boolean;
  leaderPriority?: number | null;
  release?: string | null;
  isLearner: boolean;
  state: 'ok' | 'slow' | 'faulty' | 'down' | 'unknown';
  version: string | null;
  clientUrls: string[];
  dbSize: number | null;
  dbSizeInUse: number | null;
  dbQuota: number | null;
  raftTerm: number | null;
  raftIndex: number | null;
  lag: number | null;
  roundTripMs: number | null;
  syncMs: number | null;
  lastSeen: number | null;
  errors: string[];
}

export type Severity = 'critical' | 'warning' | 'info';

export interface Risk {
  severity: Severity;
  title: string;
  reason: string;
  command: string | null;
  member: string | null;
  view?: string | null;
}

export interface Overview {
  state: 'healthy' | 'degraded' | 'down' | 'unknown';
  sentence: string;
  canFail: number;
  next: { text: string; command: string | null } | null;
  revision: number;
  keys: number | null;
  members: Member[];
  risks: Risk[];
  backup?: { state: 'running' | 'starting' | 'failing' | 'none' | 'unknown'; text: string } | null;
  events?: ClusterEvent[] | null;
  eventsSince?: number | null;
  at: number;
}

export interface ClusterEvent {
  at: number;
  kind: 'start' | 'leader' | 'down' | 'up' | 'membership' | 'alarm' | 'compaction' | 'repair';
  text: string;
}

export interface Point {
  at: number;
  putsPerSecond: number | null;
  readsPerSecond: number | null;
  memberReadsPerSecond?: number | null;
  latencyMs?: number | null;
  errorsPerSecond?: number | null;
  dbSize: number | null;
  roundTripMs: number | null;
}

export interface Series {
  every: number;
  points: Point[];
}

export interface Folder {
  name: string;
  key: string;
  isPrefix: true;
  count: number;
}

export interface Leaf {
  name: string;
  key: string;
  isPrefix: false;
  modRevision: number;
  version: number;
  lease: string | null;
  size?: number | null;
  valueStart?: string | null;
}

export interface Level {
  revision: number;
  /** Keys below the prefix, on all levels. */
  total: number;
  entries: (Folder | Leaf)[];
  isComplete?: boolean;
  next: string | null;
  isLocal: boolean;
}

export interface Found {
  matches: { key: string; modRevision: number }[];
  scanned: number;
  next: string | null;
  isLocal: boolean;
}

export interface KeyValue {
  key: string;
  value: string;
  createRevision: number;
  modRevision: number;
  version: number;
  lease: { id: string; ttl: number | null; remaining: number | null; keys: number | null } | null;
  decoded: { type: string; apiVersion: string; kind: string; text: string; isMasked: boolean } | null;
  isWatched: number | null;
  modifiedAt: number | null;
  isLocal: boolean;
}

export interface Change {
  revision: number;
  kind: 'put' | 'delete';
  value: string | null;
  version: number;
  lease: string | null;
  at: number | null;
}

export interface History {
  compactedAt: number;
  changes: Change[];
  isLocal: boolean;
  isComplete: boolean;
}

export interface Deleted {
  compactedAt: number;
  keys: {
    key: string;
    deletedAt: number;
    deletionSize: number;
    lastValue: string | null;
    lease: string | null;
    at: number | null;
    isTerminating?: boolean;
  }[];
  isComplete: boolean;
}

export interface WatchEvent {
  revision: number;
  kind: 'put' | 'delete';
  key: string;
  value: string | null;
  previous: string | null;
  lease: string | null;
  at: number | null;
}

export interface SlowRequest {
  at: number;
  what: string;
  key: string | null;
  durationMs: number;
  stages: { name: string; ms: number }[];
  client: string | null;
}

export interface Live {
  locks: { name: string; key: string; holder: string; lease: string; heldMs: number | null; ttl: number; waiting: number }[];
  leases: {
    total: number;
    soonest: { id: string; ttl: number; remaining: number; keys: number }[];
    isComplete?: boolean;
  };
  slow: SlowRequest[] | null;
  watchers: number | null;
  isLocal: boolean;
}

export interface ClientCost {
  user: string;
  address: string;
  prefix: string;
  requests: number;
  writtenBytes: number;
  readBytes: number;
  cpuMs: number;
  waitMs: number;
  refused: number;
  isThrottled?: boolean;
  watches: number;
}

export interface Load {
  rows: ClientCost[] | null;
  missing: string[];
}

export interface Usage {
  prefix: string;
  keys: number;
  bytes: number;
  isPrefix: boolean;
  historyBytes: number | null;
  revisions: number | null;
}

export interface Quota {
  kind: 'prefix' | 'user';
  name: string;
  resource: 'bytes' | 'keys' | 'leases' | 'write-rate';
  limit: number;
  used: number | null;
}

export interface LargestPrefixes {
  quotas: Quota[];
  leases: { user: string; leases: number }[];
  largest: Usage[];
  mostHistory: Usage[];
  isEstimate: boolean;
  omitted: number;
  isLocal: boolean;
}

export interface LeaseKeys {
  lease: { id: string; ttl: number; remaining: number; keys: number };
  keys: string[];
  isComplete: boolean;
}

export interface Restored {
  restored: number;
  existing: number;
  skipped: number;
}

export interface ExportPage {
  revision: number;
  keys: { key: string; value: string; modRevision: number; lease: string | null }[];
  next: string | null;
  isLocal: boolean;
}

export interface Permission {
  type: 'read' | 'write' | 'readwrite';
  key: string;
  rangeEnd: string;
  isPrefix: boolean;
}

export interface Users {
  users: { name: string; roles: string[] }[];
  roles: { name: string; permissions: Permission[] }[];
  isComplete: boolean;
}
