import { afterEach, describe, expect, test } from '@jest/globals';
import { startScriptedAgent, type Script, type ScriptedAgent } from '../testing/scripted-agent.js';

let agent: ScriptedAgent | undefined;
const start = async (script: Script): Promise<ScriptedAgent> => {
  agent = await startScriptedAgent(script);
  return agent;
};
afterEach(async () => {
  await agent?.stop();
  agent = undefined;
});

const CONFIGURATION = '/v1/operator/autopilot/configuration';
const SETTINGS = {
  CleanupDeadServers: true,
  LastContactThreshold: '200ms',
  MaxTrailingLogs: 250,
  MinQuorum: 0,
  ServerStabilizationTime: '10s',
  EnableRedundancyZones: false,
  DisableUpgradeMigration: false,
  EnableCustomUpgrades: false,
  CreateIndex: 4,
  ModifyIndex: 6,
};

describe('operator raft', () => {
  const serverOf = (Node: string, changes = {}) => ({
    Node,
    ID: `id-${Node}`,
    Address: '10.0.0.1:4647',
    Leader: false,
    Voter: true,
    RaftProtocol: '3',
    ...changes,
  });

  test('list-peers shows the servers by name', async () => {
    const Servers = [serverOf('b', { Leader: true }), serverOf('a', { Voter: false, Address: '' })];
    const { run, requests } = await start({ 'GET /v1/operator/raft/configuration': { Index: 0, Servers } });
    expect((await run('operator raft list-peers', ['-stale'])).out).toBe(
      [
        'Node  ID    Address        State     Voter  RaftProtocol',
        'a     id-a  <none>         follower  false  3',
        'b     id-b  10.0.0.1:4647  leader    true   3',
        '',
      ].join('\n'),
    );
    expect(requests.at(-1)?.query).toEqual({ stale: 'true' });
  });

  test('remove-peer and transfer-leadership name the server', async () => {
    const { run, requests } = await start({
      'DELETE /v1/operator/raft/peer': () => ({ body: '' }),
      'PUT /v1/operator/raft/transfer-leadership': { Noop: false },
    });
    const removed = await run('operator raft remove-peer', ['-peer-id=x']);
    expect(removed).toEqual({ code: 0, out: 'Removed peer with id "x"\n', error: '' });
    const byId = await run('operator raft transfer-leadership', ['-peer-id=x']);
    expect(byId.out).toBe('Transferred leadership to peer with id "x"\n');
    const byAddress = await run('operator raft transfer-leadership', ['-peer-address=10.0.0.1:4647']);
    expect(byAddress.out).toBe('Transferred leadership to peer with address "10.0.0.1:4647"\n');
    expect(requests.map(({ query }) => query)).toEqual([{ id: 'x' }, { id: 'x' }, { address: '10.0.0.1:4647' }]);
  });

  test.each([
    ['remove-peer', [], 'Missing peer id required\n'],
    [
      'transfer-leadership',
      [],
      'Error transferring leadership to peer: an address or id is required for the destination peer\n',
    ],
    [
      'transfer-leadership',
      ['-peer-id=x', '-peer-address=y'],
      'Error transferring leadership to peer: cannot give both an address and id\n',
    ],
  ])('%s %j sends nothing', async (command, args, error) => {
    const { run, requests } = await start({});
    expect(await run(`operator raft ${command}`, args)).toEqual({ code: 1, out: '', error });
    expect(requests).toEqual([]);
  });
});

describe('operator autopilot', () => {
  test('get-config shows the settings', async () => {
    const { run } = await start({ [`GET ${CONFIGURATION}`]: SETTINGS });
    const { out } = await run('operator autopilot get-config');
    expect(out).toMatch(/^CleanupDeadServers = true\nLastContactThreshold = 200ms\nMaxTrailingLogs = 250\n/);
    expect(out).not.toContain('Index');
    expect(JSON.parse((await run('operator autopilot get-config', ['-json'])).out)).toEqual(SETTINGS);
    expect((await run('operator autopilot get-config', ['-t', '{{.MinQuorum}}'])).out).toBe('0\n');
  });

  test('set-config changes the given settings unless there was a concurrent change', async () => {
    let isUpdated = true;
    const { run, requests } = await start({
      [`GET ${CONFIGURATION}`]: SETTINGS,
      [`PUT ${CONFIGURATION}`]: () => ({ body: isUpdated }),
    });
    const flags = ['-cleanup-dead-servers', 'false', '-min-quorum=3', '-last-contact-threshold=1s'];
    const updated = await run('operator autopilot set-config', flags);
    expect(updated).toEqual({ code: 0, out: 'Configuration updated!\n', error: '' });
    expect(requests.at(-1)).toMatchObject({
      query: { cas: '6' },
      body: { ...SETTINGS, CleanupDeadServers: false, MinQuorum: 3, LastContactThreshold: '1s' },
    });
    isUpdated = false;
    expect(await run('operator autopilot set-config')).toEqual({
      code: 1,
      out: '',
      error: 'Configuration could not be atomically updated, please try again\n',
    });
  });

  test.each([
    ['-cleanup-dead-servers=maybe', '-cleanup-dead-servers must be true or false, got maybe'],
    ['-server-stabilization-time=10', '-server-stabilization-time: time: missing unit in duration "10"'],
    ['-cleanup-dead-servers', 'flag needs an argument: -cleanup-dead-servers'],
  ])('set-config refuses %s before it sends anything', async (flag, problem) => {
    const { run, requests } = await start({});
    const { code, error } = await run('operator autopilot set-config', [flag]);
    expect([code, error.split('\n')[0]]).toEqual([1, problem]);
    expect(requests).toEqual([]);
  });

  const healthOf = (Healthy: boolean) => ({
    Healthy,
    FailureTolerance: 1,
    Leader: 'id-a',
    Voters: ['id-a', 'id-b'],
    Servers: [
      {
        ID: 'id-a',
        Name: 'a.global',
        Address: '10.0.0.1:4647',
        SerfStatus: 'alive',
        Version: '2.0.6',
        Leader: true,
        Voter: true,
        Healthy,
        LastContact: '0s',
        LastTerm: 2,
        LastIndex: 7,
        StableSince: '2031-05-06T07:08:09Z',
      },
    ],
  });

  test('health shows each server, and also shows them if one is not healthy', async () => {
    let isHealthy = true;
    const { run } = await start({
      'GET /v1/operator/autopilot/health': () => ({ status: isHealthy ? 200 : 429, body: healthOf(isHealthy) }),
    });
    const healthy = await run('operator autopilot health');
    expect(healthy.code).toBe(0);
    expect(healthy.out).toBe(
      [
        'Healthy: true',
        'FailureTolerance: 1',
        'Leader: id-a',
        'Voters:  ',
        '\tid-a',
        'id-b',
        'Servers: ',
        'ID    Name      Address        SerfStatus  Version  Leader  Voter  Healthy  LastContact  LastTerm  LastIndex  StableSince',
        'id-a  a.global  10.0.0.1:4647  alive       2.0.6    true    true   true     0s           2         7          2031-05-06 07:08:09 +0000 UTC',
        '',
        '',
      ].join('\n'),
    );
    isHealthy = false;
    const other = await run('operator autopilot health', ['-json']);
    expect([other.code, JSON.parse(other.out)]).toEqual([1, healthOf(false)]);
  });

  test('health reports other problems as errors', async () => {
    const { run } = await start({
      'GET /v1/operator/autopilot/health': () => ({ status: 500, body: 'No cluster leader' }),
    });
    expect(await run('operator autopilot health')).toEqual({
      code: 1,
      out: '',
      error: 'Error querying Autopilot configuration: Unexpected response code: 500 (No cluster leader)\n',
    });
  });
});
