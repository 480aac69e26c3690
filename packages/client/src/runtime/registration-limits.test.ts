import { expect, test } from '@jest/globals';
import type { NodeRegistration } from '@steppe/domain';
import { fitRegistration, jsonBytes, NODE_REGISTRATION } from '@steppe/domain/schema/internal';
import * as v from 'valibot';
import { EXAMPLE_NODE } from '../testing/example-node.js';

const many = <T>(count: number, prefix: string, value: T): Record<string, T> =>
  Object.fromEntries(Array.from({ length: count }, (_, at) => [`${prefix}${at}`, value]));
const volume = (namespace: string, path = '/v') => ({
  path,
  readOnly: false,
  created: { id: 'id', namespace, requestedCapabilities: [] },
});

const HUGE = 'x'.repeat(600_000);
const HEALTH = { healthy: true, healthDescription: '', updateTimeMs: 0 };
const PLUGIN = {
  ...HEALTH,
  allocId: 'a',
  provider: 'p',
  providerVersion: '1',
  requiresController: false,
  requiresTopologies: false,
  capabilities: [],
  externalNodeId: 'n',
  maxVolumes: 0,
  topology: {},
};
const NODE = {
  ...EXAMPLE_NODE,
  hostVolumes: {
    configured: { path: '/srv', readOnly: true },
    ...many(100, 'good', volume('shop', '/long'.repeat(200))),
  },
  csiNodePlugins: { good: PLUGIN },
};
const withVolumes = (more: object) => ({ hostVolumes: { ...more, ...NODE.hostVolumes } });

const OF_TOKENS: [string, Partial<NodeRegistration>][] = [
  ['a long name of a volume', withVolumes({ ['x'.repeat(1_025)]: volume('blog') })],
  ['a long path', withVolumes({ bad: volume('blog', HUGE) })],
  ['many volumes', withVolumes(many(5_000, 'bäd', volume('blog')))],
  [
    'many large topologies',
    {
      csiNodePlugins: { ...many(50, 'bad', { ...PLUGIN, topology: many(16, 'key', 'x'.repeat(1_000)) }), good: PLUGIN },
    },
  ],
];

test.each<[string, Partial<NodeRegistration>]>([
  ...OF_TOKENS,
  ['a large attribute', { attributes: { ...NODE.attributes, bad: HUGE } }],
  ['a large attribute of a driver', { drivers: { own: { ...HEALTH, detected: true, attributes: { bad: HUGE } } } }],
])('a node with %s still offers everything else', (_, changes) => {
  const { registration } = fitRegistration({ ...NODE, ...changes }, ['volumes', 'plugins', 'attributes']);
  expect(registration).toMatchObject(NODE);
  expect(jsonBytes(v.parse(NODE_REGISTRATION, registration))).toBe(jsonBytes(registration));
});

test.each(OF_TOKENS)('servers accept an older agent with %s', (_, changes) => {
  expect(v.parse(NODE_REGISTRATION, { ...NODE, ...changes })).toMatchObject(NODE);
});

test('nothing is left out of a registration that fits, whatever the shares are', () => {
  const node = { ...NODE, ...withVolumes(many(300, 'x'.repeat(1_021), volume('blog'))) };
  expect(fitRegistration(node, ['volumes']).registration).toBe(node);
});
