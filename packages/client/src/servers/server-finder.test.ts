import { expect, test } from '@jest/globals';
import { noMetrics } from '@steppe/runtime';
import { RecordingLogger, SeededRandom, SimClock } from '@steppe/testing';
import { createServerParts } from '../runtime/parts/server-parts.js';
import { FakeServerLink } from '../testing/fake-server-link.js';
import type { ServerFinder } from './server-finder.js';

const [A, B, C] = ['10.0.0.1:4647', '10.0.0.2:4647', '10.0.0.3:4647'] as const;
const lifetime = { signal: new AbortController().signal };

function create(seeds: readonly string[], alive: readonly string[], find: ServerFinder['find']) {
  const clock = new SimClock();
  const link = new FakeServerLink({ clock });
  link.onCall = ({ server }) => {
    if (!alive.includes(server)) throw new Error('connection refused');
  };
  return createServerParts(
    { seeds: () => seeds },
    {
      finders: [{ find }],
      resolve: async (host) => host,
      logger: new RecordingLogger(),
      metrics: noMetrics,
      random: new SeededRandom(1),
      link,
      clock,
    },
  );
}

test('a node without servers takes one from the first group that has a working one', async () => {
  const asked: string[] = [];
  const { discovery, servers } = create([], [B, C], async function* () {
    for (const server of [A, B, C]) {
      asked.push(server);
      yield [server];
    }
  });
  await discovery.seed(lifetime);
  expect([servers.all(), asked]).toEqual([[B], [A, B]]);
});

test('a node with configured servers asks finders only when all have failed', async () => {
  const { discovery, servers } = create([A], [B], async function* () {
    yield [B];
  });
  await discovery.seed(lifetime);
  expect(await discovery.search(lifetime)).toBe(false);
  discovery.observe(A, { isWorking: false });
  expect(await discovery.search(lifetime)).toBe(true);
  expect(servers.all()).toEqual([B, A]);
});

test('a slow finder does not delay the configured servers', async () => {
  const { discovery, servers } = create([A], [A], async function* () {
    yield await new Promise<readonly string[]>(() => undefined);
  });
  discovery.replace([B]);
  discovery.observe(B, { isWorking: false });
  expect(await discovery.search(lifetime)).toBe(true);
  expect(servers.first).toBe(A);
});

const NO_FINDER: ServerFinder['find'] = async function* () {};

test.each([
  [[B, C], [A], [A]],
  [
    [B, C],
    [A, C],
    [C, B],
  ],
  [[A, B, C], [A], [A, expect.any(String), expect.any(String)]],
])('of the advertised servers %j, a node moves only to one of %j', async (advertised, alive, expected) => {
  const { discovery, servers } = create([A], alive, NO_FINDER);
  await discovery.seed(lifetime);
  discovery.observe(A, { isWorking: true });
  await discovery.adopt(advertised, lifetime);
  expect(servers.all()).toEqual(expected);
});

test('a node that has reached a server of another region returns to a configured one', async () => {
  const { discovery, servers } = create([A], [A, B], NO_FINDER);
  discovery.replace([B]);
  discovery.observe(B, { isWorking: true });
  expect([await discovery.avoidCurrent(lifetime), servers.first]).toEqual([true, A]);
});
