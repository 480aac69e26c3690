import { describe, expect, jest, test } from '@jest/globals';
import { TASK_GROUP_WIRE, type TaskGroup } from '@steppe/domain';
import { silentLogger } from '@steppe/runtime';
import { SimClock } from '@steppe/testing';
import type { CniNetworks } from '../networks/cni/cni-port.js';
import { NetworkWatch } from '../networks/network-watch.js';
import { ALLOC_ID, exampleTask } from '../testing/example-alloc.js';
import { createRunner } from '../testing/example-runner.js';
import { FakeGroupNetworks } from '../testing/fake-group-networks.js';
import { FakeTaskDriver, GOOD_END } from '../testing/fake-task-driver.js';

const JOINS = { fileSystem: 'node', groupNetwork: true, hostname: true } as const;
const PORTS = [{ label: 'http', value: 23_456, to: 80, hostIp: '10.0.0.1' }];

type RunnerDeps = NonNullable<Parameters<typeof createRunner>[1]>;
interface NodeState extends Pick<RunnerDeps, 'record' | 'driver' | 'files' | 'boot'> {
  readonly networks?: FakeGroupNetworks;
  readonly cni?: CniNetworks;
}

/** A runner for a group with this network, on a node that can create networks. */
function create(
  network: object,
  options: Parameters<typeof createRunner>[0] = {},
  { networks = new FakeGroupNetworks(), cni, ...rest }: NodeState = {},
) {
  const clock = new SimClock();
  const driver = rest.driver ?? new FakeTaskDriver({ clock });
  driver.abilities = JOINS;
  const group: Partial<TaskGroup> = {
    networks: TASK_GROUP_WIRE.decode({ Networks: [network] }, 'group').networks,
    ...options.group,
  };
  const allocatedResources = { tasks: {}, shared: { diskMb: 0, networks: [], ports: PORTS } };
  const reconcile = jest.fn(async () => undefined);
  const watch = new NetworkWatch({ reconcile, clock, logger: silentLogger });
  const created = createRunner(
    { ...options, group, allocation: { allocatedResources, ...options.allocation } },
    { clock, ...rest, driver, networks: { own: networks, watch, cni } },
  );
  return { ...created, networks, reconcile };
}

describe('a group in a CNI network', () => {
  const dns = { servers: ['10.1.0.53'], searches: [], options: [] };
  const attached = { interfaceName: 'net1', address: '10.1.0.2', addressIpv6: 'fd00::2', dns };
  const createCni = () => ({
    attach: jest.fn<CniNetworks['attach']>(async () => attached),
    detach: jest.fn(async () => undefined),
    detachOthers: async () => undefined,
  });

  test('is attached with its arguments, and its dns block replaces that of the network', async () => {
    const cni = createCni();
    const network = { Mode: 'cni/lab', CNI: { Args: { N: '${NOMAD_ALLOC_INDEX}' } }, DNS: { Servers: ['10.9.9.9'] } };
    const { driver, networks, runner, start } = create(network, {}, { cni });
    await start();
    expect(networks.requests).toMatchObject([{ mode: 'none' }]);
    expect(cni.attach.mock.lastCall?.[0].args).toContain(`;NOMAD_ALLOC_ID=${ALLOC_ID};N=3`);
    expect(runner.report.networkStatus).toMatchObject({ ...attached, dns: { servers: ['10.9.9.9'] } });
    expect(driver.tasks.get('main')?.start.env).toMatchObject({ NOMAD_ALLOC_INTERFACE_http: 'net1' });
    await runner.stop();
    expect(cni.detach).toHaveBeenCalledTimes(1);
  });

  test('is detached after a restart, if the agent was killed when its tasks had just ended', async () => {
    const first = create({ Mode: 'cni/lab' }, {}, { cni: createCni() });
    await first.start();
    await first.runner.stop();
    const cni = createCni();
    await create({ Mode: 'cni/lab' }, {}, { cni, record: { ...first.runner.record, acknowledged: '' } }).start();
    expect([cni.attach.mock.calls.length, cni.detach.mock.calls.length]).toEqual([0, 1]);
  });

  test.each([
    [{ A: '${NOMAD_META_a}' }, "invalid ';'"],
    [{ 'A=B': 'c' }, 'invalid CNI arg key'],
    [{ NOMAD_NAMESPACE: 'other' }, 'is set by the node'],
  ])('fails with the arguments %j', async (Args, problem) => {
    const group = { meta: { a: 'b;c' } };
    const { networks, runner, start } = create({ Mode: 'cni/lab', CNI: { Args } }, { group }, { cni: createCni() });
    await start();
    expect([runner.report.clientStatus, networks.existing.size]).toEqual(['failed', 0]);
    expect(JSON.stringify(runner.report)).toContain(problem);
  });
});

describe('a group with a network of its own', () => {
  test('creates the network before the first task starts, and removes it after the last one stops', async () => {
    const { driver, networks, runner, start } = create({ Mode: 'bridge', Hostname: 'web-${NOMAD_ALLOC_INDEX}' });
    driver.onStart = () => expect(networks.existing.has(ALLOC_ID)).toBe(true);
    await start();
    expect(networks.requests).toMatchObject([
      {
        allocId: ALLOC_ID,
        mode: 'bridge',
        hostname: 'web-3',
        ports: [{ label: 'http', value: 23_456, to: 80, hostIp: '' }],
        bridge: { name: 'nomad-b', subnet: '172.26.72.0/21', gateway: '172.26.72.1' },
      },
    ]);
    const task = driver.tasks.get('main')?.start;
    expect(task?.surroundings?.network).toMatchObject({ address: '172.26.72.2', hostname: 'web-3' });
    expect(task?.env).toMatchObject({ NOMAD_ALLOC_ADDR_http: '172.26.72.2:80', NOMAD_PORT_http: '80' });
    expect(runner.report.networkStatus).toMatchObject({ interfaceName: 'eth0', address: '172.26.72.2' });
    await runner.stop();
    expect(networks.existing.size).toBe(0);
    expect(runner.record.network).toBeUndefined();
  });

  test('keeps the network while the agent restarts', async () => {
    const first = create({ Mode: 'bridge' });
    await first.start();
    const { record } = first.runner;
    await first.runner.detach();
    expect(first.networks.existing.size).toBe(1);

    const second = create(
      { Mode: 'bridge' },
      {},
      { networks: first.networks, driver: first.driver, record: { ...record, acknowledged: '' } },
    );
    await second.start();
    expect(second.driver.history.filter((entry) => entry.startsWith('start'))).toHaveLength(1);
    expect(second.runner.record.network).toEqual(record.network);
    await second.runner.stop();
    expect(second.networks.existing.size).toBe(0);
  });

  test('keeps its tasks if the network cannot be checked after a restart of the agent', async () => {
    const first = create({ Mode: 'bridge' });
    await first.start();
    const record = { ...first.runner.record, acknowledged: '' };
    await first.runner.detach();
    first.networks.problem = 'the engine does not answer';
    const second = create({ Mode: 'bridge' }, {}, { networks: first.networks, driver: first.driver, record });
    await second.start();
    expect(second.runner.report.clientStatus).toBe('running');
    expect(second.driver.history.filter((entry) => entry.startsWith('start'))).toHaveLength(1);
    await second.runner.stop();
  });

  test('ignores the recorded network after a reboot', async () => {
    const first = create({ Mode: 'bridge' });
    await first.start();
    await first.runner.detach();
    first.driver.processes.clear();
    const network = { namespace: '/proc/77/ns/net', address: '172.26.72.99', hostname: '' };
    const record = { ...first.runner.record, network, acknowledged: '' };
    const second = create({ Mode: 'bridge' }, {}, { driver: first.driver, record, boot: 'second' });
    expect(second.runner.report.networkStatus).toBeUndefined();
    await second.start();
    expect(second.driver.tasks.get('main')?.start.surroundings?.network?.address).toBe('172.26.72.2');
  });

  test('moves all tasks to a new network when the container that held the old one has died', async () => {
    const networks = new FakeGroupNetworks();
    let holder = { namespace: '/proc/77/ns/net', containerId: 'c', address: '172.26.64.2', hostname: '' };
    networks.create = async () => holder;
    const tasks = [exampleTask('main'), exampleTask('other')];
    const { clock, driver, runner, start } = create({ Mode: 'bridge' }, { tasks }, { networks });
    await start();
    holder = { ...holder, namespace: '/proc/88/ns/net', address: '172.26.64.3' };
    await runner.restart({ task: 'main', allTasks: false });
    await clock.advance(0);
    expect([...driver.processes.values()].map((task) => task.start.surroundings?.network)).toEqual([holder, holder]);
    expect(runner.report.networkStatus?.address).toBe('172.26.64.3');
  });

  test('replaces the network when its container dies while the tasks run', async () => {
    const networks = new FakeGroupNetworks();
    let holder = { namespace: '/proc/77/ns/net', containerId: 'c1', address: '172.26.64.2', hostname: '' };
    const created = jest.spyOn(networks, 'create').mockImplementation(async () => holder);
    const files: Record<string, string> = { '/proc/77/cgroup': '0::/system.slice/docker-c1.scope' };
    const { clock, driver, start } = create({ Mode: 'bridge' }, {}, { networks, files });
    await start();
    created.mockClear();
    await clock.advance(10_000);
    expect(created).not.toHaveBeenCalled();
    delete files['/proc/77/cgroup'];
    holder = { ...holder, namespace: '/proc/88/ns/net' };
    await clock.advance(10_000);
    expect([...driver.processes.values()].map((task) => task.start.surroundings?.network)).toEqual([holder]);
  });

  test.each(['stop', 'detach'] as const)('is reconciled periodically until the runner is told to %s', async (end) => {
    const { clock, reconcile, runner, start } = create({ Mode: 'bridge' });
    await start();
    await clock.advance(20_000);
    await runner[end]();
    await clock.advance(60_000);
    expect(reconcile).toHaveBeenCalledTimes(2);
  });

  test('warns once if it cannot reach any name server', async () => {
    const files = { '/etc/resolv.conf': 'nameserver ::1' };
    const tasks = [exampleTask('main'), exampleTask('other')];
    const { logger, start } = create({ Mode: 'bridge' }, { tasks }, { files });
    await start();
    expect(logger.lines.filter(({ level }) => level === 'warn')).toHaveLength(1);
  });

  test('restarts tasks whose network was replaced while the agent was stopped', async () => {
    const networks = new FakeGroupNetworks();
    let holder = { namespace: '/proc/77/ns/net', containerId: 'c', address: '172.26.64.2', hostname: '' };
    networks.create = async () => holder;
    const { driver, runner, start } = create({ Mode: 'bridge' }, {}, { networks });
    await start();
    await runner.detach();
    holder = { ...holder, namespace: '/proc/88/ns/net' };
    await create({ Mode: 'bridge' }, {}, { networks, driver, record: { ...runner.record, acknowledged: '' } }).start();
    expect([...driver.processes.values()].map((task) => task.start.surroundings?.network)).toEqual([holder]);
  });

  test('removes a leftover network if the agent was killed after the last task ended', async () => {
    const { runner, start, driver, networks } = create({ Mode: 'bridge' }, { type: 'batch' });
    await start();
    const { network } = runner.record;
    driver.end('main', GOOD_END);
    await runner.ended;
    const left = { ...runner.record, acknowledged: '', ...(network === undefined ? {} : { network }) };
    networks.existing.set(ALLOC_ID, { namespace: '', address: '', hostname: '' });
    const next = create({ Mode: 'bridge' }, { type: 'batch' }, { networks, record: left });
    await next.start();
    await next.runner.ended;
    expect(networks.existing.size).toBe(0);
  });

  test('creates no network if the allocation stops right after its start', async () => {
    const { clock, networks, runner } = create({ Mode: 'bridge' });
    runner.start();
    await runner.stop();
    await clock.advance(0);
    expect([networks.requests, networks.existing.size]).toEqual([[], 0]);
  });

  test('stops waiting for a slow network when the allocation or the agent stops', async () => {
    const networks = new FakeGroupNetworks();
    networks.isSlow = true;
    const stopped = create({ Mode: 'bridge' }, {}, { networks });
    await stopped.start();
    await stopped.runner.stop();
    expect(stopped.runner.report.clientStatus).toBe('complete');

    const left = create({ Mode: 'bridge' }, {}, { networks });
    await left.start();
    await left.runner.detach();
    expect(left.events()).toEqual(['Received', 'Task Setup']);
    expect(left.runner.report.clientStatus).toBe('pending');
  });

  test('removes an unrecorded network that a killed agent left, when the allocation stops', async () => {
    const first = create({ Mode: 'bridge' });
    first.networks.isSlow = true;
    await first.start();
    const record = { ...first.runner.record, acknowledged: '' };
    await first.runner.detach();
    const networks = new FakeGroupNetworks();
    networks.existing.set(ALLOC_ID, { namespace: '', address: '', hostname: '' });
    const next = create({ Mode: 'bridge' }, {}, { networks, record });
    next.runner.start();
    await next.runner.stop();
    expect(networks.existing.size).toBe(0);
  });

  test('fails all tasks if the network cannot be created', async () => {
    const networks = new FakeGroupNetworks();
    networks.problem = 'no address is free';
    const { events, message, runner, start } = create({ Mode: 'bridge' }, {}, { networks });
    await start();
    expect(runner.report.clientStatus).toBe('failed');
    expect(events()).toEqual(['Received', 'Task Setup', 'Setup Failure']);
    expect(message()).toBe('failed to setup alloc: pre-run hook "network" failed: no address is free');
  });

  test('uses the network of a driver that can only join its own', async () => {
    const ofEngine = new FakeGroupNetworks();
    const driver = new FakeTaskDriver({ clock: new SimClock() });
    driver.groupNetworks = ofEngine;
    const { networks, start } = create({ Mode: 'none' }, {}, { driver });
    await start();
    expect(networks.requests).toEqual([]);
    expect(ofEngine.requests).toMatchObject([{ mode: 'none', bridge: { name: 'nomad', subnet: '172.26.64.0/21' } }]);
  });
});

describe('a group whose network does not fit its drivers', () => {
  test.each([
    [{ Hostname: 'x' }, JOINS, 'hostname cannot be set on task group using "host" networking mode'],
    [{ Mode: 'bridge' }, { ...JOINS, groupNetwork: false }, 'task main does not support "bridge" networking mode'],
    [
      { Mode: 'bridge', Hostname: 'x' },
      { ...JOINS, hostname: false },
      'hostname is not currently supported on driver fake',
    ],
  ])('fails without starting: %j', async (network, abilities, reason) => {
    const clock = new SimClock();
    const driver = new FakeTaskDriver({ clock });
    driver.abilities = abilities;
    const networks = TASK_GROUP_WIRE.decode({ Networks: [network] }, 'group').networks;
    const { runner, start, statuses } = createRunner({ group: { networks } }, { clock, driver });
    await start();
    await runner.ended;
    expect(statuses).toEqual(['failed']);
    expect(runner.report).toMatchObject({
      clientDescription: `Unable to add allocation due to error: failed to configure network manager: ${reason}`,
      taskStates: {},
    });
    const record = { ...runner.record, acknowledged: '' };
    for (const restored of [abilities, JOINS]) {
      driver.abilities = restored;
      const next = createRunner({ group: { networks } }, { clock, driver, record });
      await next.start();
      expect(next.runner.report.clientStatus).toBe('failed');
    }
    expect(driver.history).toEqual([]);
  });
});

test('completes the name servers of a group with settings of the node', async () => {
  const clock = new SimClock();
  const driver = new FakeTaskDriver({ clock });
  const files = {
    '/etc/resolv.conf': '# node\nnameserver 10.0.0.1\nsearch old\nsearch a.test b.test\noptions ndots:2\n',
  };
  const networks = TASK_GROUP_WIRE.decode({ Networks: [{ DNS: { Servers: ['10.0.0.2'] } }] }, 'group').networks;
  driver.abilities = { ...JOINS, fileSystem: 'own' };
  const { start, runner } = createRunner(
    { tasks: [exampleTask('main')], group: { networks } },
    { clock, driver, files },
  );
  await start();
  expect(driver.tasks.get('main')?.start.surroundings?.dns).toEqual({
    servers: ['10.0.0.2'],
    searches: ['a.test', 'b.test'],
    options: ['ndots:2'],
  });
  expect(runner.report.networkStatus).toMatchObject({ address: '', dns: { servers: ['10.0.0.2'] } });
});
