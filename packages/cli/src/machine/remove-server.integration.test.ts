import { expect, test } from '@jest/globals';
import { createTempDirectory, writeFiles } from '@steppe/testing';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { runInMemory, startScriptedAgent, type CliResult, type Script } from '../testing/scripted-agent.js';
import { unreachableSsh } from '../testing/unreachable-ssh.js';

type States = Readonly<Record<string, 'alive' | 'failed' | 'left' | 'forgotten'>>;

/** The servers have the addresses 192.0.2.1 and so on, and none has a record. */
async function startRegion(states: States, script: Script = {}, saved: object = {}) {
  const servers = Object.entries(states).map(([name, Status], index) => ({
    Name: `${name}.global`,
    Addr: `192.0.2.${index + 1}`,
    Status,
    Tags: { id: `id-${name}`, region: 'global', etcd_port: '4649', build: '2.0.6+steppe.0.6.0' },
  }));
  const agent = await startScriptedAgent({
    'GET /v1/agent/members': {
      ServerRegion: 'global',
      Members: servers.filter(({ Status }) => Status !== 'forgotten'),
    },
    'GET /v1/operator/raft/configuration': {
      Servers: servers
        .filter(({ Status }) => Status !== 'left')
        .map(({ Name, Addr, Tags }) => ({
          ID: Tags.id,
          Node: Name,
          Address: `${Addr}:4647`,
          Voter: true,
        })),
    },
    'GET /v1/nodes': [],
    'GET /v1/steppe/machines': [],
    'PUT /v1/steppe/machines': {},
    'DELETE /v1/operator/raft/peer': {},
    'PUT /v1/agent/force-leave': {},
    ...script,
  });
  const { PATH, logins } = unreachableSsh();
  const home = writeFiles(createTempDirectory(), {
    'steppe/connection.json': JSON.stringify({ address: agent.address, ...saved }),
  });
  const run = (line: string, answer?: string): Promise<CliResult> =>
    runInMemory(line.split(' '), answer, {
      environment: { PATH, XDG_CONFIG_HOME: home },
      isTerminal: answer !== undefined,
    });
  return {
    run,
    logins,
    requests: agent.requests,
    writes: () => agent.seen().filter((request) => !request.startsWith('GET ')),
    readSaved: (): unknown => JSON.parse(readFileSync(join(home, 'steppe/connection.json'), 'utf8')),
  };
}

const ONE_LOST = { a: 'failed', b: 'alive', c: 'alive' } as const;

test.each<[string, States]>([
  ['the last working server', { a: 'alive' }],
  ['no majority without a. Start or remove these first: b.', { a: 'alive', b: 'failed', c: 'alive' }],
  ['no majority without a. Start or remove these first: b.', { a: 'alive', b: 'forgotten', c: 'alive' }],
  ['is listed as alive, and would join again', { a: 'alive', b: 'alive', c: 'alive' }],
])('a removal is refused with "%s"', async (text, states) => {
  const region = await startRegion(states);
  expect(await region.run('machine remove -yes a')).toMatchObject({ code: 1, error: expect.stringContaining(text) });
  expect(region.writes()).toEqual([]);
});

test('without a quorum, a removal names doctor', async () => {
  const noLeader = { 'GET /v1/operator/raft/configuration': () => ({ status: 500, body: 'No cluster leader' }) };
  expect((await (await startRegion(ONE_LOST, noLeader)).run('machine remove a')).error).toContain('`steppe doctor`');
});

test('a lost server is shut out, and taken out of etcd and gossip, if the user agrees', async () => {
  const region = await startRegion(ONE_LOST, {}, { machines: ['root@192.0.2.1', 'root@192.0.2.2'] });
  expect(await region.run('machine remove a', 'n\n')).toMatchObject({ code: 1 });
  expect(region.writes()).toEqual([]);
  const { code, out, error } = await region.run('machine remove root@192.0.2.1', 'y\n');
  expect({ code, error }).toEqual({ code: 0, error: expect.stringContaining('stops if one of b, c fails') });
  expect(out).toContain("still holds the key of the region's CA");
  expect(region.writes()).toEqual([
    'PUT /v1/steppe/machines',
    'DELETE /v1/operator/raft/peer?id=id-a',
    'PUT /v1/agent/force-leave?node=a.global',
  ]);
  expect(region.requests.find(({ method }) => method === 'PUT')?.body).toMatchObject({
    ServerID: 'id-a',
    Removed: true,
  });
  expect(region.readSaved()).toMatchObject({ machines: ['root@192.0.2.2'] });
});

test('a server and a client that were set up by hand on one machine are one row, and a removed server has none', async () => {
  const node = { Status: 'ready', Version: '2.0.6+steppe.0.6.0' };
  const region = await startRegion(
    { ...ONE_LOST, d: 'left' },
    {
      'GET /v1/nodes': [
        { ...node, ID: 'n1', Name: 'successor', Address: '192.0.2.1' },
        { ...node, ID: 'n2', Name: 'b', Address: '192.0.2.2', Drain: true },
      ],
      'GET /v1/node/n1': { Attributes: { 'unique.network.outer-address': '198.51.100.1' } },
    },
  );
  expect(JSON.parse((await region.run('machine list -json')).out)).toMatchObject([
    { Name: 'a', Roles: ['server'], State: 'down' },
    { Name: 'b', Roles: ['server', 'client'], State: 'ready,draining', Version: '0.6.0', Address: '192.0.2.2' },
    { Name: 'c' },
    { Name: 'successor', Roles: ['client'], OuterAddress: '198.51.100.1' },
  ]);
});

test('an upgrade uses the machines of the saved connection, but none that the region has lost', async () => {
  const machines = ['root@192.0.2.1', 'root@192.0.2.50'];
  const region = await startRegion({ a: 'failed' }, {}, { machines });
  expect((await region.run('machine upgrade')).error).toContain('If a is lost, run `steppe machine remove a`');
  expect(region.logins()).toEqual(['root@192.0.2.1']);
});
