import { expect, test } from '@jest/globals';
import { findSaveCommand } from './save-volume.js';

const VolumeMounts = [{ Volume: 'data' }];
const SERVER = { Name: 'server', VolumeMounts, Actions: [{ Name: 'steppe-save', Command: 'dump', Args: ['-a'] }] };
const LOADER = { Name: 'steppe-load', VolumeMounts, Lifecycle: { Hook: 'prestart' } };

function find(Tasks: readonly object[], { ReadOnly = false, State = 'running' } = {}): unknown {
  const TaskGroups = [{ Name: 'db', Tasks, Volumes: { data: { Type: 'host', Source: 'pg', ReadOnly } } }];
  return findSaveCommand(
    { ID: 'one', TaskGroup: 'db', Job: { TaskGroups }, TaskStates: { server: { State } } } as never,
    'pg',
  );
}

test('a dump is taken only from a running task of a job that may write the volume', () => {
  expect(find([LOADER, SERVER])).toEqual({ id: 'one', task: 'server', words: ['dump', '-a'] });
  expect(find([LOADER, SERVER], { State: 'pending' })).toBeUndefined();
  expect(find([LOADER, SERVER], { ReadOnly: true })).toBeUndefined();
});

test('a dump that nothing could load is an error', () => {
  for (const loaders of [
    [],
    [{ ...LOADER, VolumeMounts: [] }],
    [{ ...LOADER, Lifecycle: { Hook: 'prestart', Sidecar: true } }],
  ])
    expect(() => find([...loaders, SERVER])).toThrow('nothing could load the dump');
});
