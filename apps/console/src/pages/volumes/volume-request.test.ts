import { expect, test } from '@jest/globals';
import { volumeOf } from './volume-request.js';

const FORM = {
  name: 'data',
  namespace: 'apps',
  directory: '',
  place: '',
  constraints: '',
  modes: ['single-node-writer'],
  parameters: { mode: '0750', uid: '' },
};
const RequestedCapabilities = [{ AccessMode: 'single-node-writer', AttachmentMode: 'file-system' }];

test('describes a new directory on a node that meets conditions', () => {
  const constraints = '\n${attr.cpu.arch} = arm64\n${attr.kernel.name} is_set\n${meta.rack} regexp ^a b$';
  expect(volumeOf({ ...FORM, place: 'pool:a:b', constraints })).toEqual({
    Name: 'data',
    Namespace: 'apps',
    NodePool: 'a:b',
    RequestedCapabilities,
    Constraints: [
      { LTarget: '${attr.cpu.arch}', Operand: '=', RTarget: 'arm64' },
      { LTarget: '${attr.kernel.name}', Operand: 'is_set', RTarget: '' },
      { LTarget: '${meta.rack}', Operand: 'regexp', RTarget: '^a b$' },
    ],
    Parameters: { mode: '0750' },
  });
  expect(() => volumeOf({ ...FORM, constraints: 'linux' })).toThrow('"linux" is not a valid constraint.');
});

test('describes a directory that a node has', () => {
  expect(volumeOf({ ...FORM, place: 'node:n1', directory: '/srv/data' })).toEqual({
    Name: 'data',
    Namespace: 'apps',
    NodeID: 'n1',
    RequestedCapabilities,
    HostPath: '/srv/data',
  });
});
