import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { JOB_WIRE, NAMESPACE_WIRE } from '@steppe/domain';
import { jobSpec } from '@steppe/testing';
import { Launches } from '../testing/launches.js';
import { Namespaces } from './namespaces.js';

let region: Launches;
beforeEach(() => (region = new Launches()).start());
afterEach(() => region.stop());

const WRITE = {
  isManagement: true,
  enforceIndex: undefined,
  evalPriority: 0,
  preserveCounts: false,
  preserveResources: false,
  purge: false,
  noShutdownDelay: false,
};
const TOO_HIGH = 'priority 41 is not allowed in namespace "default", whose max_priority is 40';

const apply = async (fields: object) =>
  new Namespaces({ region: 'global' }, region.state).upsert(
    NAMESPACE_WIRE.decode({ Name: 'default', ...fields }, 'Namespace'),
  );
const limitPriority = () => apply({ Limits: { MaxPriority: 40 } });
const register = (job: object, group: object = {}, evalPriority = 0) =>
  region.jobs.register(
    JOB_WIRE.decode(
      jobSpec('nightly', { job: { Name: 'nightly', Type: 'batch', ...job }, group: { Name: 'run', ...group } }),
      'Job',
    ),
    { ...WRITE, evalPriority },
  );
const dispatch = (priority: number) =>
  region.dispatches.dispatch(
    region.key,
    { payload: '', meta: {}, idPrefix: '', priority, idempotencyToken: '' },
    WRITE,
  );
const onPort = (Value: number, kind = 'ReservedPorts') => ({ Networks: [{ [kind]: [{ Label: 'p', Value }] }] });

test.each<[string, (priority: number) => Promise<unknown>]>([
  ['a job', (Priority) => register({ Priority })],
  ['its evaluation', (priority) => register({}, {}, priority)],
  ['a stop', (evalPriority) => region.jobs.deregister(region.key, { ...WRITE, evalPriority })],
  ['a dispatch', (priority) => register({ ParameterizedJob: {} }).then(() => dispatch(priority))],
])('limits the priority of %s', async (_, write) => {
  await limitPriority();
  await write(40);
  await expect(write(41)).rejects.toThrow(TOO_HIGH);
});

test.each([
  [40, 40],
  [60, 50],
  [0, 50],
])('with max_priority %i, the priority 0 stands for %i', async (max, priority) => {
  await apply({ Limits: { MaxPriority: max } });
  await register({});
  expect(region.job()?.priority).toBe(priority);
});

test.each<[string, object, () => Promise<unknown>]>([
  [
    'scaled',
    {},
    () =>
      region.jobs.scale(region.key, {
        ...WRITE,
        group: 'run',
        count: 2,
        event: { error: false, message: '', meta: {} },
      }),
  ],
  ['restored', {}, () => register({}).then(() => region.jobs.revert(region.key, { ...WRITE, version: 0 }))],
  ['evaluated', {}, () => region.jobs.evaluate(region.key, { forceReschedule: true })],
  ['dispatched', { ParameterizedJob: {} }, () => dispatch(0)],
  [
    'launched',
    { Periodic: { Enabled: true, SpecType: 'cron', Spec: '@daily' } },
    () => region.periodic.force(region.key),
  ],
])('an older job above a limit can be stopped, but not %s', async (_, job, write) => {
  await register({ Priority: 41, ...job });
  await limitPriority();
  await expect(write()).rejects.toThrow(TOO_HIGH);
  await region.jobs.deregister(region.key, WRITE);
});

test('allows only the listed static ports', async () => {
  await apply({ Limits: { StaticPorts: '5432, 8000-8100' } });
  for (const port of [5_432, 8_000, 8_100]) await register({}, onPort(port));
  for (const port of [5_433, 7_999, 8_101])
    await expect(register({}, onPort(port))).rejects.toThrow(`static port ${port} is not allowed`);
});

test('finds a static port wherever a job can have one', async () => {
  await apply({ Limits: { StaticPorts: 'none' } });
  await register({}, onPort(0, 'DynamicPorts'));
  for (const group of [
    onPort(80),
    onPort(80, 'DynamicPorts'),
    { Tasks: [{ Name: 't', Driver: 'exec', Resources: onPort(80) }] },
  ])
    await expect(register({}, group)).rejects.toThrow('static port 80 is not allowed');
});

test('a write without limits keeps them, and an empty block lifts them', async () => {
  await limitPriority();
  await apply({ Description: 'from a client of Nomad' });
  await expect(register({ Priority: 41 })).rejects.toThrow(TOO_HIGH);
  await apply({ Limits: {} });
  await register({ Priority: 100 }, onPort(80));
});

test('refuses a negative max_priority', async () => {
  await expect(apply({ Limits: { MaxPriority: -1 } })).rejects.toThrow('max_priority must be');
});

test.each(['', '0', '65536', '9-8', '80-', '1-2-3', '80;81', '80,none'])('refuses static_ports = %j', async (ports) => {
  await expect(apply({ Limits: { StaticPorts: ports } })).rejects.toThrow('static_ports must be');
});

describe.each([{ DisabledNetworkModes: ['host'] }, { EnabledNetworkModes: ['bridge'] }])('with %j', (rule) => {
  const BANNED = 'network mode "host", which is not allowed in namespace "default"';
  const inBridge = (mode: string | undefined) => ({
    Networks: [{ Mode: 'bridge' }],
    Tasks: [{ Name: 'main', Driver: 'docker', Config: { image: 'box:1', ...(mode && { network_mode: mode }) } }],
  });
  beforeEach(() => apply({ Capabilities: rule }));

  test('a group without a network counts as host', async () => {
    await expect(register({})).rejects.toThrow(`${BANNED}: add network { mode = "bridge" }, or `);
    await apply({});
    await register({ ParameterizedJob: {} });
    await apply({ Capabilities: rule });
    await expect(dispatch(50)).rejects.toThrow(BANNED);
    await apply({});
    await dispatch(50);
  });

  test('a container cannot leave the network of its group', async () => {
    for (const mode of ['host', '${meta.mode}', 'ns:/proc/1/ns/net'])
      await expect(register({}, inBridge(mode))).rejects.toThrow(BANNED);
    for (const mode of [undefined, 'none', 'container:side-${NOMAD_ALLOC_ID}']) await register({}, inBridge(mode));
  });
});
