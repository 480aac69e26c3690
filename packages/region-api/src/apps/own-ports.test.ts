import { expect, test } from '@jest/globals';
import type { StoredService } from '@steppe/domain/internal';
import { JOB_VERSIONS, type StateReader } from '@steppe/state';
import { ALLOCATIONS, NODES } from '@steppe/state/internal';
import { encodeOwnPorts } from './own-ports.js';

const NODE = '10.0.0.1';
const BRIDGE = '172.26.64.2';
const allocation = (nodeId: string, ports: object[]) => ({
  nodeId,
  namespace: 'a',
  jobId: 'web',
  jobVersion: 0,
  taskGroup: 'g',
  clientStatus: 'running',
  networkStatus: { address: BRIDGE },
  allocatedResources: { tasks: {}, shared: { ports } },
});

test.each([
  [NODE, {}, [20_000]],
  ['10.0.0.9', { written: '10.0.0.9' }, []],
  ['127.0.0.1', {}, [20_001]],
  ['127.0.0.1', { ingressNode: 'other' }, []],
  ['127.0.0.2', { written: '127.0.0.2' }, []],
  [BRIDGE, {}, 'all'],
  [BRIDGE, { ingressNode: 'other' }, []],
  [BRIDGE, { ingressNode: 'other', mode: 'cni/mesh' }, 'all'],
  ['127.0.0.1', { clientStatus: 'complete' }, []],
  ['127.0.0.2', {}, []],
  ['::1', {}, []],
  ['10.0.0.2', {}, []],
  ['10.0.0.3', {}, []],
])('at %s with %j, an instance owns the ports %j', (address, changes, expected) => {
  const { written, ingressNode, mode, ...state } = { written: '', ingressNode: 'own', mode: 'bridge', ...changes };
  const ports = [
    { hostIp: NODE, value: 20_000 },
    { hostIp: '127.0.0.1', value: 20_001 },
  ];
  const interfaces = [{ addresses: [{ address: '10.0.0.3' }] }];
  const rows = new Map<unknown, object>([
    [ALLOCATIONS, allocation('own', ports)],
    [NODES, { attributes: { 'unique.network.ip-address': '10.0.0.2' }, resources: { interfaces } }],
    [JOB_VERSIONS, { taskGroups: [{ name: 'g', networks: [{ mode }], services: [{ address: written }], tasks: [] }] }],
  ]);
  const reader = {
    get: (table: unknown) => rows.get(table),
    find: () => [{ ...allocation(ingressNode, []), ...state }],
  };
  const { OwnPorts, OwnsAddress } = encodeOwnPorts(reader as unknown as StateReader, { address } as StoredService);
  expect(OwnsAddress ? 'all' : OwnPorts).toEqual(expected);
});
