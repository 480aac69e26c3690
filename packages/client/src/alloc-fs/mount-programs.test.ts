import { expect, test } from '@jest/globals';
import { propagationProblem } from './mount-programs.js';

const mount = (path: string, tags = ''): string => `30 20 8:1 / ${path} rw,relatime ${tags}- ext4 /dev/sda1 rw`;
const SOCKET = mount('/run/docker.sock');

test.each([
  ['on a machine', [mount('/', 'shared:1 ')], true, undefined],
  ['in a system container', [mount('/', 'shared:7 master:1 ')], true, undefined],
  ['in a sandboxed unit', [mount('/', 'shared:7 master:1 ')], false, 'a mount namespace of its own'],
  ['in a container beside its engine', [mount('/'), mount('/data'), SOCKET], true, 'not mounted with rshared'],
  ['in a container with a shared mount', [mount('/'), mount('/data', 'shared:1 '), SOCKET], true, undefined],
])('whether an engine sees the mounts of an agent %s', (_, mounts, isNamespaceOfInit, problem) => {
  expect(propagationProblem('/data/alloc', mounts.join('\n'), isNamespaceOfInit)).toEqual(
    problem && expect.stringContaining(problem),
  );
});
