import { expect, test } from '@jest/globals';
import type { Script } from '../testing/scripted-agent.js';
import { agentFacts, importWithoutDownloads, startScriptedMachines, type Facts } from '../testing/scripted-machines.js';
import type * as original from './machine-add.js';

const { machineAdd } = await importWithoutDownloads<typeof original>('machine-add');
const SERVER = { Name: 'alder.global', Addr: '192.0.2.1', Status: 'alive', Tags: { region: 'global' } };

async function startRegion(facts: Facts = {}, script: Script = {}) {
  const region = await startScriptedMachines(
    { birch: { hostName: 'birch', ...facts } },
    {
      'GET /v1/agent/members': { ServerRegion: 'global', Members: [SERVER] },
      'POST /v1/join-tokens': { ID: 'one', Token: 'secret', Address: '192.0.2.1:4646' },
      '*': [],
      ...script,
    },
  );
  return { ...region, add: (flags = {}) => region.run(machineAdd, ['birch'], { address: '192.0.2.9', ...flags }) };
}

test('a client joins with a token for its role and pool, which is then revoked', async () => {
  const { add, agent, changes } = await startRegion();
  const result = await add({ 'node-pool': 'gpu', 'close-ports': true });
  expect(result).toMatchObject({ code: 0, out: expect.stringContaining('birch is ready, as a client.') });
  expect(changes.at(-1)).toMatch(/ run_steppe \S+ secret join -systemd .*-close-ports=true /);
  expect(changes.at(-1)).not.toContain('-new-machine');
  expect(agent.requests.filter(({ method }) => method !== 'GET')).toMatchObject([
    { path: '/v1/join-tokens', body: { Role: 'client', NodePool: 'gpu' } },
    { method: 'DELETE', path: '/v1/join-token/one' },
  ]);
});

test('a failed join is not called ready, and its token is revoked', async () => {
  const { add, agent, failing } = await startRegion();
  failing.push('run_steppe');
  expect(await add()).toMatchObject({ code: 1, out: expect.not.stringContaining('is ready') });
  expect(agent.seen().at(-1)).toBe('DELETE /v1/join-token/one');
});

const REMOVED = { 'GET /v1/steppe/machines': [{ ServerID: 'id-birch', Removed: true }] };

test.each<[string, Facts, Script, object]>([
  ['cannot add machines', {}, { 'GET /v1/join-tokens': () => ({ status: 403, body: 'Permission denied' }) }, {}],
  ['a version needs', { freeKib: '1000' }, {}, {}],
  ['live machine with the name birch', {}, { 'GET /v1/nodes': [{ Name: 'birch', Status: 'ready' }] }, {}],
  ['live machine with the name alder', {}, {}, { server: true, name: 'alder' }],
  ['was removed from the region', agentFacts('server', 'birch', '192.0.2.9'), REMOVED, {}],
  ['by other means', { ...agentFacts('client', 'birch', '192.0.2.9'), current: '' }, {}, {}],
  ['needs -restore', {}, {}, { replace: true }],
])('a machine is left unchanged with "%s"', async (text, facts, script, flags) => {
  const { add, changes } = await startRegion(facts, script);
  expect(await add(flags)).toMatchObject({ code: 1, error: expect.stringContaining(text) });
  expect(changes).toEqual([]);
});

test('the name of a node that is down is free', async () => {
  const { add } = await startRegion({}, { 'GET /v1/nodes': [{ Name: 'birch', Status: 'down' }] });
  expect(await add()).toMatchObject({ code: 0 });
});

test('a machine with an agent keeps its programs and its identity', async () => {
  const records = { 'GET /v1/steppe/machines': [{ ServerID: 'id-birch', Removed: false }] };
  const { add, changes } = await startRegion({ ...agentFacts('server', 'birch', '192.0.2.9'), freeKib: '1' }, records);
  expect(await add()).toMatchObject({ code: 0 });
  expect(changes).toEqual([
    expect.stringMatching(/ activate \S+_earlier_/),
    expect.stringMatching(/ run_steppe \S+_earlier_\S+ secret join (?!.*-new-machine)/),
  ]);
});
