import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import type { Node } from '@steppe/domain';
import { DYNAMIC_VOLUME_WIRE } from '@steppe/domain/internal';
import { LeaderSchedulingClient } from '@steppe/region/internal';
import { HOST_VOLUMES, NODES } from '@steppe/state/internal';
import { nodeOf, startSchedulingAgent, uuidOf, type SchedulingAgent } from '../api/scheduling-agent.js';
import { block, JobApi, jobFile, type JobParts } from './job-api.js';

const { resources } = nodeOf('');
const address = (alias: string, ip: string) => ({ family: 'ipv4', alias, address: ip, reservedPorts: '' }) as const;
const CAPABILITIES = [{ accessMode: 'single-node-multi-writer', attachmentMode: 'block-device' }];

/** Nodes `a`, `b` and `c`. They are so large that their load hardly affects their scores. */
const NODE_SETTINGS: Readonly<Record<string, Partial<Node>>> = {
  a: {
    meta: { version: '1.0.0', tags: 'x', rack: '1', only: 'a' },
    hostVolumes: { data: { path: '/srv', readOnly: true }, 'own[0]': { path: '/own', readOnly: false } },
  },
  b: {
    meta: { version: '2.0.0', tags: 'x,y,z', rack: '1' },
    hostVolumes: {
      made: {
        path: '/made',
        readOnly: false,
        created: { id: uuidOf(50), namespace: 'default', requestedCapabilities: CAPABILITIES },
      },
    },
  },
  c: { datacenter: 'dc2', meta: { version: '1.5.0', tags: 'w', rack: '2', only: 'c' } },
  pooled: { nodePool: 'other' },
};

let agent: SchedulingAgent;
const api = new JobApi(() => agent.url);
beforeAll(async () => {
  agent = await startSchedulingAgent({ settings: { server: { enabled: true, bootstrapExpect: 1, numSchedulers: 1 } } });
  await api.put('node/pools', { Name: 'other' });
  for (const [index, [name, settings]] of Object.entries(NODE_SETTINGS).entries()) {
    const addresses = [address('default', '10.0.0.1'), ...(name === 'b' ? [address('lan', '10.1.0.1')] : [])];
    const interfaces = [{ mode: 'host', device: 'eth0', macAddress: '', speedMbits: 1, addresses }];
    const large = { ...resources, cpuShares: 1e6, memoryMb: 1e6, diskMb: 1e6, interfaces };
    const node = nodeOf(uuidOf(index + 1), { name, computedClass: name, resources: large, ...settings });
    await agent.state.transact((tx) => {
      tx.put(NODES, node);
      if (name === 'b') tx.put(HOST_VOLUMES, { ...DYNAMIC_VOLUME_WIRE.empty, ...MADE, nodeId: node.id });
    });
  }
});
afterAll(() => agent.stop());

const MADE = { id: uuidOf(50), name: 'made', namespace: 'default', step: 'keep', problem: '' } as const;

/** Registers a job, and returns the names of the nodes of its allocations in one word. */
const placed = async (parts: JobParts): Promise<string> =>
  (await api.allocs(await api.run(parts)))
    .map(({ NodeName }) => NodeName)
    .toSorted()
    .join('');

/** The nodes that can run a job. */
const suitable = (parts: JobParts): Promise<string> => placed({ ...parts, job: `type = "system"\n${parts.job ?? ''}` });

const meta = (name: string): string => `"\${meta.${name}}"`;

/** Conditions that only the node `b` meets. */
const CONDITIONS = [
  [`attribute = ${meta('version')}`, 'value = "2.0.0"'],
  [`attribute = ${meta('version')}`, 'operator = ">"', 'value = "1.5.0"'],
  [`attribute = ${meta('version')}`, 'version = "~> 2.0"'],
  [`attribute = ${meta('version')}`, 'semver = ">= 2.0.0"'],
  [`attribute = ${meta('version')}`, 'regexp = "^2"'],
  [`attribute = ${meta('tags')}`, 'set_contains = "x,y"'],
  [`attribute = ${meta('tags')}`, 'set_contains_all = "x,z"'],
  [`attribute = ${meta('tags')}`, 'set_contains_any = "q,z"'],
];

describe.each(['job', 'group', 'task'])('in a %s', (scope) => {
  test('constraints exclude nodes', async () => {
    for (const lines of [...CONDITIONS, [`is_not_set = ${meta('only')}`]]) {
      expect([lines, await suitable({ [scope]: block('constraint', ...lines) })]).toEqual([lines, 'b']);
    }
    expect(await suitable({ [scope]: block('constraint', `is_set = ${meta('only')}`) })).toBe('ac');
  });

  test('affinities attract and repel', async () => {
    for (const lines of CONDITIONS) {
      const weighted = (weight: number) => placed({ [scope]: block('affinity', ...lines, `weight = ${weight}`) });
      expect([lines, await weighted(100), await weighted(-100)]).toEqual([lines, 'b', expect.stringMatching(/^[ac]$/)]);
    }
  });
});

describe.each(['job', 'group'] as const)('in a %s', (scope) => {
  const counted = (count: number, lines: string): Promise<string> =>
    placed({ group: `count = ${count}\n${scope === 'group' ? lines : ''}`, ...(scope === 'job' && { job: lines }) });
  /** Asks for 80 percent of the allocations on the first value, and 20 on the second. */
  const spread = (attribute: string, [most, rest]: readonly [string, string], weight: number): string =>
    block(
      'spread',
      `attribute = ${attribute}`,
      `weight = ${weight}`,
      block(`target "${most}"`, 'percent = 80'),
      block(`target "${rest}"`, 'percent = 20'),
    );

  test('distinct constraints limit the allocations on each node or value', async () => {
    expect(await counted(5, block('constraint', 'distinct_hosts = true'))).toBe('abc');
    expect(await counted(5, block('constraint', `distinct_property = ${meta('rack')}`))).toMatch(/^[ab]c$/);
  });

  test('spreads share allocations by percent, and the heavier one prevails', async () => {
    const onC = async (towards: number, away: number): Promise<number> => {
      const spreads = spread(meta('rack'), ['2', '1'], towards) + spread('"${node.datacenter}"', ['dc1', 'dc2'], away);
      return (await counted(20, spreads)).replaceAll(/[ab]/g, '').length;
    };
    expect(await onC(100, 1)).toBeGreaterThan(12);
    expect(await onC(1, 100)).toBeLessThan(6);
  });
});

test('type, count, datacenters, node pool and driver decide where a job runs', async () => {
  expect(await suitable({})).toBe('abc');
  expect(await placed({ job: 'datacenters = ["dc2"]', group: 'count = 2' })).toBe('cc');
  expect(await suitable({ job: 'node_pool = "other"' })).toBe('pooled');
  expect(await suitable({ driver: 'exec' })).toBe('');
});

test('a node without host volumes has an empty map of them, as in Nomad', async () => {
  expect((await api.get<Record<string, unknown>>(`node/${uuidOf(3)}`))['HostVolumes']).toEqual({});
});

test('a job is registered only in its region', async () => {
  await expect(api.run({ job: 'region = "far"' })).rejects.toThrow('is for region "far"');
});

test.each([
  ['cpu', { resources: 'cpu = 2000000' }],
  ['memory', { resources: 'memory = 2000000' }],
  ['disk', { group: block('ephemeral_disk', 'size = 2000000') }],
])('a node must have enough %s', async (dimension, parts) => {
  const evaluation = await api.register(await api.parse(jobFile(api.newId(), parts)));
  expect(evaluation?.FailedTGAllocs).toMatchObject({ g: { DimensionExhausted: { [dimension]: 3 } } });
});

test('host volumes select the nodes that offer them as requested', async () => {
  const volume = (source: string, ...lines: readonly string[]) => ({
    group: block('volume "v"', 'type = "host"', `source = "${source}"`, ...lines),
  });
  const [access, attachment] = ['access_mode = "single-node-multi-writer"', 'attachment_mode = "block-device"'];
  expect([await placed(volume('data', 'read_only = true')), await placed(volume('data'))]).toEqual(['a', '']);
  expect([await placed(volume('own', 'per_alloc = true')), await placed(volume('own'))]).toEqual(['a', '']);
  expect(await placed(volume('made', access, attachment))).toBe('b');
  expect([await placed(volume('made', access)), await placed(volume('made', attachment))]).toEqual(['', '']);
});

test('ports need a free number in their host network', async () => {
  const network = (...lines: readonly string[]): string => block('network', block('port "p"', ...lines));
  const twice = (...lines: readonly string[]) =>
    placed({ group: `count = 2\n${network('host_network = "lan"', ...lines)}` });
  expect(await twice()).toBe('bb');
  expect(await twice('static = 81')).toBe('b');
  expect(await twice('static = 82', 'ignore_collision = true')).toBe('bb');
  expect(await placed({ group: 'count = 5', resources: network('static = 83') })).toBe('abc');
});

test('all_at_once commits nothing of a plan that one node rejects', async () => {
  // Stands for a race: by the time the leader checks a plan, its part for node `a` no longer fits.
  const allocatedResources = { tasks: {}, shared: { diskMb: 1e9, networks: [], ports: [] } };
  const submit: LeaderSchedulingClient['submitPlan'] = Reflect.get(LeaderSchedulingClient.prototype, 'submitPlan');
  jest.spyOn(LeaderSchedulingClient.prototype, 'submitPlan').mockImplementation(function (
    this: LeaderSchedulingClient,
    plan,
  ) {
    const grown = plan.nodeAllocation[uuidOf(1)]?.map((each) => ({ ...each, allocatedResources }));
    return submit.call(this, {
      ...plan,
      nodeAllocation: { ...plan.nodeAllocation, ...(grown && { [uuidOf(1)]: grown }) },
    });
  });
  expect(await suitable({})).toBe('bc');
  expect(await suitable({ job: 'all_at_once = true' })).toBe('');
});
