// @needs real-time
import { afterAll, expect, test } from '@jest/globals';
import { HAS_ETCD } from '@steppe/state/testing';
import { ownLoopbackHost, skipUnless } from '@steppe/testing';
import { Cluster } from '../kit/cluster.js';
import { letAllLead, waitForHealth } from './leadership-commands.js';

const testWithEtcd = skipUnless(test, HAS_ETCD, 'etcd is not installed');
const cluster = new Cluster();
afterAll(() => cluster.stop());

testWithEtcd('administrators of three servers with their own etcd choose the leader, and remove a dead one', async () => {
  const seeds = [ownLoopbackHost(), ownLoopbackHost(), ownLoopbackHost()] as const;
  const start = (at: 0 | 1 | 2) =>
    cluster.addServer({ name: `s${at}`, host: seeds[at], seeds, server: 'bootstrap_expect = 3' }).start();
  const servers = [await start(0), await start(1), await start(2)] as const;
  const [first, second] = servers;
  const listPeers = async () => (await first.command('operator raft list-peers')).text;
  await waitForHealth(first, 0, /^Healthy: true\nFailureTolerance: 1\n/);
  await letAllLead(servers);
  const [, id = ''] = /^s1\.one +(\S+)/m.exec(await listPeers()) ?? [];
  await second.stop('SIGKILL');
  await waitForHealth(first, 1, /^Healthy: false\nFailureTolerance: 0\n[^]*s1\.one .* true +false /);
  const removed = await first.command('operator raft remove-peer', `-peer-id=${id}`);
  expect(removed).toEqual({ code: 0, text: `Removed peer with id "${id}"\n` });
  expect(await listPeers()).not.toMatch(/^s1\.one .* true /m);
});
