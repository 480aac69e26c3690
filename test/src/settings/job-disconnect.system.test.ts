import { afterAll, expect, test } from '@jest/globals';
import { eventually, ownLoopbackHost } from '@steppe/testing';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '../kit/cluster.js';
import { block, JobApi, type Alloc } from './job-api.js';

const cluster = new Cluster();
afterAll(() => cluster.stop());

test('stop_on_client_after stops a task whose node has lost its servers', async () => {
  const host = ownLoopbackHost();
  const settings = 'bootstrap_expect = 1\nmin_heartbeat_ttl = "2s"\nheartbeat_grace = "5m"';
  const client = 'client { options { "alloc_dir.mounts" = "false" } }\nplugin "raw_exec" { config { enabled = true } }';
  const startServer = () => cluster.addServer({ name: 'server', host, server: settings }).start();
  const [server] = await Promise.all([
    startServer(),
    cluster.addWorker({ name: 'worker', servers: [host], config: client }).start(),
  ]);
  const api = new JobApi(() => server.url);
  await eventually(async () => expect(await api.get('nodes')).toMatchObject([{ Status: 'ready' }]));
  const [started, stopped] = [join(cluster.directory, 'started'), join(cluster.directory, 'stopped')];
  await api.run({
    job: 'type = "batch"',
    group: block('disconnect', 'stop_on_client_after = "3s"'),
    script: `trap 'touch ${stopped}; exit' INT; touch ${started}; while :; do sleep 0.1; done`,
  });
  await eventually(() => expect(existsSync(started)).toBe(true));
  await server.stop('SIGKILL');
  await eventually(() => expect(existsSync(stopped)).toBe(true));
  await startServer();
  await eventually(async () => {
    const allocations = await api.get<readonly Alloc[]>('allocations');
    const [interrupted, ...later] = allocations.toSorted((a, b) => a.CreateIndex - b.CreateIndex);
    expect([interrupted?.ClientStatus, later.at(-1)?.ClientStatus]).toEqual(['lost', 'running']);
  });
});
