import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { NAMESPACE_WIRE } from '@steppe/domain';
import { APPS, HOST_VOLUMES, NAMESPACES } from '@steppe/state/internal';
import { AppRegion, SHOP } from '../testing/app-region.js';
import { appVolumeProblem } from './app-volume-guard.js';
import { decodeVolume, HostVolumes } from './host-volumes.js';

const NAME = 'steppe-shop--data';
let region: AppRegion;
beforeEach(() => (region = new AppRegion()).start());
afterEach(() => region.stop());

const volume = (changes: object = {}) =>
  decodeVolume({ Name: NAME, Namespace: 'default', PluginID: 'mkdir', ...changes });
const problem = (changes: object = {}, isUp = true) =>
  appVolumeProblem(region.state.snapshot(), volume(changes), () => isUp);
const store = (Name: string) =>
  region.state.transact((tx) =>
    tx.put(HOST_VOLUMES, { ...volume({ ID: 'v', NodeID: 'n', Name }), step: 'keep', problem: '' }),
  );
const record = (id: string) =>
  region.state.transact((tx) =>
    tx.put(APPS, {
      ...SHOP,
      keepStopped: false,
      releases: [],
      cronTasks: [],
      initialValues: {},
      succeededSteps: [],
      volumes: [{ name: 'data', source: NAME, id, nodeId: '' }],
    }),
  );

test('an app without recorded volumes gets neither a substitute nor a twin, except rescued data', async () => {
  expect(problem()).toBeUndefined();
  await region.run(
    { ID: 'shop', Meta: { steppe_deploy: 'true' } },
    { Volumes: { data: { Name: 'data', Type: 'host', Source: NAME } } },
  );
  await expect(new HostVolumes(region).create(volume(), new AbortController())).rejects.toThrow('has lost its volume');
  await store(NAME);
  expect(problem({}, false)).toContain('already has');
  expect(problem({ PluginID: '' })).toContain('already has');
  expect(problem({ PluginID: '' }, false)).toBeUndefined();
  expect(problem({ Namespace: 'other' })).toBeUndefined();
});

test('a recorded volume is created only when a deployment has announced it, and only once', async () => {
  await record('gone');
  expect(problem()).toContain('has lost');
  await record('');
  expect(problem({ Name: `${NAME}.37a8eec1` })).toContain('has lost');
  expect(problem()).toBeUndefined();
  await store(NAME);
  expect(problem()).toContain('already has');
});

test('an old command line cannot pass over a volume whose name has its namespace', async () => {
  await store(`${NAME}.37a8eec1`);
  expect(problem()).toContain('0.6.0');
  await store(`${NAME}.0123abcd`);
  expect(problem()).toContain('0.6.0');
  expect(problem({ Namespace: 'other' })).toBeUndefined();
});

test('a name with the digest of a namespace is only for that', async () => {
  await region.state.transact((tx) => tx.put(NAMESPACES, NAMESPACE_WIRE.decode({ Name: 'team' }, 'Namespace')));
  expect(problem({ Name: `${NAME}.ca8b22d0` })).toContain('reserved');
  expect(problem({ Name: `${NAME}.ca8b22d0`, Namespace: 'team' })).toBeUndefined();
  expect(problem({ Name: `${NAME}.0123abcd` })).toBeUndefined();
});
