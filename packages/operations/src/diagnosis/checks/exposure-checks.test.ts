import { expect, test } from '@jest/globals';
import type { TaskPort } from '../facts/task-ports.js';
import type { Facts } from './check.js';
import { EXPOSURE_CHECKS } from './exposure-checks.js';

interface Machine {
  readonly address: string;
  readonly outer?: string;
  readonly isOpen?: boolean;
  readonly enforces?: string;
  readonly port?: Partial<TaskPort>;
}

function judge(...machines: readonly Machine[]): readonly string[] {
  const agents = machines.map(({ address, outer, isOpen, enforces = 'true', port }) => {
    const publicAddresses = outer === undefined ? [] : [outer];
    const ports = port === undefined ? [] : [{ job: 'default/web', label: 'http', address, isPrivate: true, ...port }];
    return {
      subject: { label: address },
      settings: {
        value: { nodeId: address, memberName: '', publicAddresses, openAddresses: isOpen ? publicAddresses : [] },
      },
      attributes: { value: { 'nomad.private_ports': enforces, 'unique.network.outer-address': outer } },
      ...(outer !== undefined && { taskPorts: { value: ports } }),
    };
  });
  const nodes = { value: machines.map(({ address }) => ({ ID: address, Address: address, Status: 'ready' })) };
  const facts = { region: { servers: { value: [] }, nodes, agents } } as unknown as Facts;
  return EXPOSURE_CHECKS.flatMap((check) => check.judge(facts)).map((each) =>
    'severity' in each ? `${each.severity} ${each.kind} ${each.subject.label}` : each.reason,
  );
}

const PUBLIC = { address: '203.0.113.1', outer: '203.0.113.1' };
const BEHIND_NAT = { address: '10.0.0.2', outer: '203.0.113.2' };
const SERVICE = { isService: true };
const INGRESS = { isOfIngress: true, isPrivate: false };

test.each<[string, readonly Machine[], readonly string[]]>([
  ['a private network', [{ address: '10.0.0.1', port: { isPrivate: false } }, { address: '10.0.0.2' }], []],
  ['an only node that is closed', [{ ...PUBLIC, port: SERVICE }], []],
  ['an open agent', [{ ...BEHIND_NAT, isOpen: true }], ['info AGENT_PORTS_OPEN 10.0.0.2']],
  ['a port that is not private', [{ ...PUBLIC, port: { isPrivate: false } }], ['info TASK_PORTS_OPEN 203.0.113.1']],
  ['a port on loopback', [{ ...PUBLIC, port: { isPrivate: false, address: '127.0.0.1' } }], []],
  ['a node without nft', [{ ...PUBLIC, enforces: 'no nft', port: {} }], ['info PRIVATE_PORTS_OPEN 203.0.113.1']],
  ['a public service', [{ ...PUBLIC, port: SERVICE }, BEHIND_NAT], ['info TRAFFIC_UNENCRYPTED 203.0.113.1']],
  [
    'an ingress in another network',
    [
      { ...PUBLIC, port: INGRESS },
      { ...BEHIND_NAT, port: SERVICE },
    ],
    ['info TRAFFIC_UNENCRYPTED 10.0.0.2'],
  ],
  [
    'an ingress in the same network',
    [
      { ...PUBLIC, address: '10.0.0.1', port: INGRESS },
      { ...BEHIND_NAT, port: SERVICE },
    ],
    [],
  ],
])('the findings for %s', (_, machines, findings) => {
  expect(judge(...machines)).toEqual(findings);
});
