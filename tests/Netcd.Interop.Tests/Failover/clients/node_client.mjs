// Uses a cluster through Node's etcd3, and prints the lines that ClientProgram reads.
// Usage: node_client.mjs NAME URL,...
import { EventEmitter, once } from 'node:events';
import { setTimeout as pause } from 'node:timers/promises';
import { Etcd3 } from 'etcd3';
import { ConnectionPool } from 'etcd3/lib/connection-pool.js';

const [name, urls] = process.argv.slice(2);

// With a fixed order, the client begins at its last host, so the streams below are opened at the first URL.
ConnectionPool.deterministicOrder = true;
const calls = new EventEmitter();
const client = new Etcd3({
  hosts: urls.split(',').reverse(),
  defaultCallOptions: ({ service }) => {
    calls.emit(service);
    return {};
  },
});
const limit = () => ({ deadline: Date.now() + 5000 });

function report(operation, started, error) {
  console.log(error ? 'FAILED' : 'ok', `node/${operation}`, `${started}`, `${error?.message}`.replace(/\s+/g, ' '));
}

async function repeat(operation, call) {
  for (;;) {
    const started = Date.now();
    try {
      await call();
      report(operation, started);
    } catch (error) {
      report(operation, started, error);
    }
    await pause(250);
  }
}

const watcher = await client.watch().key('quiet').create();
watcher.on('put', () => report('quiet-watch', Date.now()));
watcher.on('error', (error) => report('quiet-watch', Date.now(), error));

const campaign = client.election(`node-${name}`, 60).campaign(name);
campaign.on('elected', () => report('waiter', Date.now()));
campaign.on('error', (error) => report('waiter', Date.now(), error));

// The campaign has a watch stream of its own.
await once(calls, 'Watch');
ConnectionPool.deterministicOrder = false;

repeat('put', () => client.put('counter').value('value').options(limit()).exec());
repeat('read', () => client.get('counter').options(limit()).exec());
