import { expect, test } from '@jest/globals';
import { BUILD } from '@steppe/agent-core';
import type { Script } from '../testing/scripted-agent.js';
import { agentFacts, importWithoutDownloads, startScriptedMachines, type Facts } from '../testing/scripted-machines.js';
import type * as original from './machine-upgrade.js';

const { machineUpgrade } = await importWithoutDownloads<typeof original>('machine-upgrade');
const MACHINES = {
  worker: agentFacts('client', 'worker', '192.0.2.3'),
  leader: agentFacts('server', 'leader', '192.0.2.1'),
  follower: agentFacts('server', 'follower', '192.0.2.2'),
};
const ALL = Object.keys(MACHINES);

const members = (versions: Readonly<Record<string, string>>): object => ({
  ServerRegion: 'global',
  Members: Object.entries(versions).map(([name, version]) => ({
    Name: `${name}.global`,
    Status: 'alive',
    Tags: { id: `id-${name}`, region: 'global', build: `2.0.6+steppe.${version}` },
  })),
});

async function startRegion(machines: Readonly<Record<string, Facts>> = {}, script: Script = {}) {
  const region = await startScriptedMachines(
    { ...MACHINES, ...machines },
    {
      'GET /v1/agent/members': members({ leader: '0.6.0', follower: '0.6.0' }),
      'GET /v1/status/leader': () => ({ body: '"192.0.2.1:4647"' }),
      '*': [],
      ...script,
    },
  );
  return {
    ...region,
    upgrade: (args: readonly string[], flags = {}) => region.run(machineUpgrade, args, { jobs: false, ...flags }),
    restarted: () => region.changes.filter((call) => call.includes(' run_steppe ')).map((call) => call.split(' ')[0]),
  };
}

test('the followers are upgraded first, then the leader, and then the clients, none of them by force', async () => {
  const { upgrade, restarted, changes } = await startRegion();
  expect(await upgrade(ALL)).toMatchObject({ code: 0, out: expect.stringContaining('These machines run version') });
  expect(restarted()).toEqual(['follower', 'leader', 'worker']);
  expect(changes.filter((call) => call.includes(' upgrade -force=false '))).toHaveLength(3);
});

test('a dry run changes no machine, and renews no job', async () => {
  const { upgrade, changes, agent } = await startRegion();
  const { code, out, error } = await upgrade(ALL, { 'dry-run': true, jobs: undefined });
  expect([code, error, changes]).toEqual([0, '', []]);
  expect(out).toMatch(/old versions that nothing uses\n$|steppe-worker\n$/);
  expect(agent.seen().at(-1)).toBe('GET /v1/status/leader');
});

test('the first failure stops the upgrade, and that machine keeps its old version', async () => {
  const { upgrade, restarted, changes, failing } = await startRegion();
  failing.push('leader run_steppe');
  const { code, out, error } = await upgrade(ALL);
  expect([code, error]).toEqual([1, expect.stringContaining('These machines were not changed: worker.')]);
  expect(out).not.toContain('These machines run version');
  expect(restarted()).toEqual(['follower', 'leader']);
  expect(changes.filter((call) => call.includes(' activate '))).toEqual([expect.stringMatching(/^follower /)]);
});

test('a machine with a newer version is rolled back only by force', async () => {
  const { upgrade, changes } = await startRegion({ worker: { ...MACHINES.worker, current: '99.0.0_new_node-24.0.0' } });
  expect(await upgrade(ALL)).toMatchObject({ code: 1, error: expect.stringContaining('worker has version 99.0.0') });
  expect(changes).toEqual([]);
  expect(await upgrade(ALL, { force: true })).toMatchObject({ code: 0 });
});

test('a client overtakes an older server only by force', async () => {
  const { upgrade, restarted } = await startRegion();
  const refusal = { code: 1, error: expect.stringContaining('not among the machines: leader.global.\nNothing was') };
  expect(await upgrade(['follower', 'worker'])).toMatchObject(refusal);
  expect(restarted()).toEqual([]);
  expect(await upgrade(['follower'])).toMatchObject({ code: 0, error: expect.stringContaining('leader.global') });
  expect(await upgrade(['worker'], { force: true })).toMatchObject({ code: 0 });
  expect(restarted()).toEqual(['follower', 'worker']);
});

test('servers with this or a newer version hold no client back', async () => {
  const script = { 'GET /v1/agent/members': members({ leader: BUILD.steppeVersion, follower: '99.0.0' }) };
  expect(await (await startRegion({}, script)).upgrade(['worker'])).toMatchObject({ code: 0, error: '' });
});

test('a region with an agent that is too old is upgraded only by force', async () => {
  const { upgrade, changes } = await startRegion({}, { 'GET /v1/agent/members': members({ leader: '0.4.0' }) });
  expect(await upgrade(ALL)).toMatchObject({ code: 1, error: expect.stringMatching(/0\.4\.0.*Nothing was changed/s) });
  expect(changes).toEqual([]);
  expect(await upgrade(ALL, { force: true })).toMatchObject({ code: 0 });
});

test('a machine that has left, or never joined, is not brought back', async () => {
  const { upgrade, restarted } = await startRegion({ worker: { ...MACHINES.worker, lacks: 'enabled-unit' }, bare: {} });
  expect(await upgrade(['worker', 'bare'])).toMatchObject({ code: 1, error: expect.stringContaining('no machine to') });
  await upgrade([...ALL, 'bare']);
  expect(restarted()).toEqual(['follower', 'leader']);
});

test('the command fails if it has skipped a client of the region', async () => {
  const record = (Name: string, ids: object) => ({
    Name,
    ServerID: '',
    NodeID: '',
    Destination: `root@${Name}`,
    Login: `root@${Name}:22`,
    ...ids,
  });
  const { upgrade, restarted } = await startRegion(
    { 'root@leader': MACHINES.leader, 'root@worker': agentFacts('client', 'stranger', '192.0.2.3') },
    {
      'GET /v1/agent/members': members({ leader: '0.6.0' }),
      'GET /v1/steppe/machines': [
        record('leader', { ServerID: 'id-leader' }),
        record('worker', { NodeID: 'id-worker' }),
      ],
    },
  );
  expect(await upgrade([])).toMatchObject({ code: 1, error: expect.stringContaining('were skipped: worker.') });
  expect(restarted()).toEqual(['root@leader']);
});
