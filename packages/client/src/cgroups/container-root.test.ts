import { expect, test } from '@jest/globals';
import { reasonToStay, type RootFacts } from './container-root.js';

const CONTAINER: RootFacts = { pids: [1, 7], isOwnNamespace: true, init: { name: 'tini', cgroup: '/' } };

test.each<[string, Partial<RootFacts>, string | undefined]>([
  ['a container', {}, undefined],
  [
    "a container that sees the machine's processes",
    { init: { name: 'systemd', cgroup: '/../../init.scope' } },
    undefined,
  ],
  ['a container with systemd', { init: { name: 'systemd', cgroup: '/init.scope' } }, 'systemd manages it'],
  ['a cgroup that others share', { pids: [1, 0] }, 'some of them are in another PID namespace'],
  ['a mount of another cgroup', { isOwnNamespace: false }, "it is not the root of the agent's cgroup namespace"],
])('decides whether to move the processes of %s', (_name, facts, reason) => {
  expect(reasonToStay({ ...CONTAINER, ...facts })).toBe(reason);
});
