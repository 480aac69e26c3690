import { expect, test } from '@jest/globals';
import { startScriptedAgent } from '../testing/scripted-agent.js';
import { isUp, readInventory, type RegionMachine } from './inventory.js';

interface Region {
  readonly Members?: readonly object[];
  readonly nodes?: readonly object[];
  readonly records?: readonly object[];
}

const server = (Addr: string, Status = 'alive') => ({
  Name: 'a.global',
  Addr,
  Status,
  Tags: { id: 's', region: 'global' },
});
const node = (Name: string, Address: string, fields = {}) => ({ ID: 'n', Name, Address, Status: 'ready', ...fields });

async function readRegion({ Members = [], nodes = [], records = [] }: Region): Promise<readonly RegionMachine[]> {
  const agent = await startScriptedAgent({
    'GET /v1/agent/members': { ServerRegion: 'global', Members },
    'GET /v1/operator/raft/configuration': { Servers: [] },
    'GET /v1/nodes': nodes,
    'GET /v1/steppe/machines': records.map((record) => ({ Name: 'a', ServerID: '', NodeID: '', ...record })),
  });
  return readInventory({ flags: { address: agent.address }, io: { environment: {} } });
}

test.each([
  ['its name and address, even if it is down', true, '127.0.0.1', node('a', '127.0.0.1', { Status: 'down' })],
  ['its address', true, '192.0.2.1', node('b', '192.0.2.1')],
  ['only its name', false, '192.0.2.1', node('a', '192.0.2.2')],
  ['only its loopback address', false, '127.0.0.1', node('b', '127.0.0.1')],
  ['only its address, and is down', false, '192.0.2.1', node('b', '192.0.2.1', { Status: 'down' })],
])('a node that has %s is removed together with a server: %s', async (_, isPaired, address, stub) => {
  const [machine] = await readRegion({ Members: [server(address)], nodes: [stub] });
  expect(machine?.client !== undefined).toBe(isPaired);
});

test.each([{ Status: 'down' }, { Status: 'disconnected' }, { Unheard: true }])(
  'a node with %j is down',
  async (fields) => {
    expect(await readRegion({ nodes: [node('a', '192.0.2.1', fields)] })).toMatchObject([
      { client: { state: 'down' } },
    ]);
  },
);

test('a recorded server that has left stays listed, until it is removed', async () => {
  const Members = [server('192.0.2.1', 'left')];
  const machines = await readRegion({ Members, records: [{ ServerID: 's' }] });
  expect(machines).toMatchObject([{ server: { id: 's', state: 'left' }, client: undefined }]);
  expect(isUp(machines[0]!.server!)).toBe(false);
  expect(await readRegion({ Members, records: [{ ServerID: 's', Removed: true }] })).toEqual([]);
});

test('a removed machine stays listed while the region has one of its agents', async () => {
  const records = [{ ServerID: 's', NodeID: 'n', Removed: true }];
  expect(await readRegion({ records, Members: [server('192.0.2.1')] })).toHaveLength(1);
  expect(await readRegion({ records, nodes: [node('a', '192.0.2.1')] })).toHaveLength(1);
});

test('a server outside of etcd has no vote, and a server of another region is not listed', async () => {
  const foreign = { ...server('192.0.2.2'), Tags: { id: 'f', region: 'other' } };
  expect(await readRegion({ Members: [server('192.0.2.1'), foreign] })).toMatchObject([{ server: { isVoter: false } }]);
});
