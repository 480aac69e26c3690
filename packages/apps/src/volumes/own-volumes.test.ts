import { expect, test } from '@jest/globals';
import type { ApiClient } from '@steppe/api';
import type { AppSpec } from '../record/app-spec.js';
import { absentApp, type AppState } from '../record/app-state.js';
import { ensureVolumes } from './app-volumes.js';
import { checkVolumeChanges } from './own-volumes.js';
import { chooseSource, isVolumeOf, keyOf } from './volume-names.js';

const DATA = 'steppe-shop--data';
const READY = { ID: 'v', Name: DATA, NodeID: 'n', State: 'ready', PluginID: 'mkdir' };
const JOB = {
  ID: 'shop',
  Type: 'service',
  Meta: { steppe_deploy: 'true' },
  TaskGroups: [{ Volumes: { data: { Source: DATA } } }],
};
const ABSENT = absentApp('team', { name: 'shop', caller: 'command' });
const recorded = (ID: string) => ({ ...ABSENT.record, Volumes: [{ Name: 'data', Source: DATA, ID, NodeID: 'n' }] });
const appWith = (changes: object): AppState => ({ ...ABSENT, volumes: [], ...changes });
const specWith = (source: string, path = 'uploads') =>
  ({
    runtime: {
      volumes: [{ source, destination: `/${source}` }],
      env: { STEPPE_APP_LINKS: JSON.stringify({ [path]: `/${source}` }) },
    },
  }) as unknown as AppSpec;
const OLD = { volumes: [{ ...READY, Name: 'steppe-shop--old' }] };

test.each([
  ['is deleted', { record: recorded('v') }, 'no longer exists'],
  ['is deleted, and was never recorded', { versions: [JOB] }, 'no longer exists'],
  ['has lost its node', { volumes: [{ ...READY, State: 'unavailable' }] }, 'which is down'],
  ['has lost its directory', { volumes: [{ ...READY, State: 'pending' }] }, 'not offered'],
  ['is another', { record: recorded('w'), volumes: [READY] }, 'has been replaced'],
  ['has a twin', { volumes: [READY, READY] }, 'Several nodes'],
  ['is renamed', { ...OLD, spec: specWith('steppe-shop--old') }, 'in place of "old"'],
])('a plan refuses a volume that %s', (_, changes, text) => {
  expect(() => checkVolumeChanges(appWith(changes), specWith(DATA), { allowsNew: false })).toThrow(text);
  expect(checkVolumeChanges(appWith(changes), specWith(DATA), { allowsNew: true })).toHaveLength(1);
});

test.each([
  ['is new', {}],
  ['an interrupted deployment has announced', { record: recorded('') }],
  ['an interrupted deployment has created', { record: recorded(''), volumes: [READY] }],
  ['a destroyed app has left', { volumes: [READY] }],
  ['is registered with rescued data', { record: recorded('w'), volumes: [{ ...READY, PluginID: '' }] }],
])('a plan accepts a volume that %s', (_, changes) => {
  expect(checkVolumeChanges(appWith(changes), specWith(DATA), { allowsNew: false })).toEqual([]);
});

test.each([
  ['had another path', { ...OLD, spec: specWith('steppe-shop--old', 'cache') }],
  ['a destroyed app has left', OLD],
])('a plan only warns of an unused volume that %s', (_, changes) => {
  expect(checkVolumeChanges(appWith(changes), specWith(DATA), { allowsNew: false }).join()).toContain(
    'no longer mounts',
  );
});

test('a volume that is lost during the build is not replaced', async () => {
  const session = { client: { get: async () => [] } as unknown as ApiClient, report: () => undefined };
  const app = appWith({ versions: [JOB], volumes: [READY] });
  await expect(ensureVolumes(session, app, specWith(DATA).runtime)).rejects.toThrow('no longer exists');
});

test('the advice for a lost volume quotes its name', () => {
  const source = 'steppe-shop--$(id)';
  const versions = [{ ...JOB, TaskGroups: [{ Volumes: { data: { Source: source } } }] }];
  const app = appWith({ versions, spec: specWith(source) });
  expect(() => checkVolumeChanges(app, specWith(source), { allowsNew: false })).toThrow(
    `-new-volumes '${source}' FILE`,
  );
});

test('only new volumes have names that differ between namespaces', () => {
  const sources = ['default', 'a', 'b'].map((namespace) => chooseSource(appWith({ namespace }), 'data', false));
  expect(new Set(sources).size).toBe(3);
  for (const source of sources) expect([isVolumeOf('steppe-shop--', source), keyOf(source)]).toEqual([true, 'data']);
  for (const changes of [{ versions: [JOB] }, { volumes: [READY] }, { record: recorded('v') }])
    expect(chooseSource(appWith(changes), 'data', false)).toBe(DATA);
  expect(chooseSource(appWith({}), 'data', true)).toBe(DATA);
});
