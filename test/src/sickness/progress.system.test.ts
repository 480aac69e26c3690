// @needs real-time
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { eventually, skipUnless } from '@steppe/testing';
import { execFileSync } from 'node:child_process';
import { closeSync, constants, openSync } from 'node:fs';
import { join } from 'node:path';
import type { BuiltAgent } from '../kit/built-agent.js';
import { Cluster } from '../kit/cluster.js';
import { CAN_FREEZE_DISKS, freezeDisk, mountDisk } from '../kit/sick-mounts.js';

const cluster = new Cluster();
const pipe = join(cluster.directory, 'pipe');
/** Opening a pipe without a writer holds a thread. */
const BLOCKER = `process.on('SIGUSR2', () => { for (let n = 0; n < 4; n++) require('fs').open('${pipe}', () => {}); });`;
const server = cluster.addServer({ name: 'server' });
const addWorker = (name: string, options = {}) => cluster.addWorker({ name, servers: [server.host], ...options });
const blocked = addWorker('blocked', { runner: [process.execPath, '--require', cluster.write('block.cjs', BLOCKER)] });
const [frozen, frozenServer] = [addWorker('frozen'), cluster.addServer({ name: 'frozen-server', region: 'two' })];
const hasDisks = CAN_FREEZE_DISKS && [frozen, frozenServer].every(({ dataDir }) => mountDisk(dataDir, 600));
const thaws: (() => void)[] = [];

beforeAll(() => cluster.start());
afterAll(async () => {
  for (const thaw of thaws) thaw();
  await cluster.stop();
});

const statusOf = async ({ name }: BuiltAgent) =>
  (await server.json<{ Name: string; Status: string }[]>('/v1/nodes')).find(({ Name }) => Name === name)?.Status;

async function expectHealth(agent: BuiltAgent, code: string | undefined, nodeStatus?: string) {
  await eventually(async () => {
    const { status, text } = await agent.request('/v1/agent/health');
    const [role] = Object.values(JSON.parse(text) as Record<string, { code?: string }>);
    expect([status, role?.code, await statusOf(agent)]).toEqual([code === undefined ? 200 : 500, code, nodeStatus]);
  });
}

test.concurrent('a node whose thread pool is blocked is unhealthy, and not ready until that ends', async () => {
  execFileSync('mkfifo', [pipe]);
  await server.waitForNodes(2);
  blocked.program.kill('SIGUSR2');
  await expectHealth(blocked, 'THREAD_POOL_STALLED', 'initializing');
  expect((await blocked.command('doctor')).text).toContain('the thread pool of the agent has done no work');
  const writer = openSync(pipe, constants.O_RDWR);
  await expectHealth(blocked, undefined, 'ready');
  closeSync(writer);
});

skipUnless(
  test.concurrent,
  hasDisks,
  'needs root and loop devices',
)('an idle node and an idle server notice that their disks have stalled', async () => {
  await server.waitForNodes(2);
  await expectHealth(frozenServer, undefined);
  thaws.push(freezeDisk(frozen.dataDir), freezeDisk(frozenServer.dataDir));
  // The node records the region's newest commit at its next heartbeat.
  expect(await server.command('namespace apply', 'other')).toMatchObject({ code: 0 });
  await expectHealth(frozen, 'STORAGE_STALLED', 'initializing');
  await expectHealth(frozenServer, 'STORAGE_STALLED');
  for (const thaw of thaws.splice(0)) thaw();
  await expectHealth(frozen, undefined, 'ready');
  await expectHealth(frozenServer, undefined);
});
