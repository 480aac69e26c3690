import { describe, expect, test } from '@jest/globals';
import { TASK_STATE_WIRE, type AllocReport, type AssignedAllocation } from '@steppe/domain';
import type { DisconnectStrategy } from '@steppe/domain/internal';
import { sleep } from '@steppe/runtime';
import { RecordingLogger, SimClock } from '@steppe/testing';
import type { AllocationHook } from '../hooks/allocation-hook.js';
import { allocId, exampleAlloc, exampleTask, type ExampleOptions } from '../testing/example-alloc.js';
import { EXAMPLE_NODE } from '../testing/example-node.js';
import { hook, NO_NETWORKS } from '../testing/example-runner.js';
import { BAD_END, FakeTaskDriver, GOOD_END } from '../testing/fake-task-driver.js';
import { FixedRandom } from '../testing/fixed-random.js';
import { MemoryAllocDirs } from '../testing/memory-alloc-dirs.js';
import { MemoryAllocStore } from '../testing/memory-alloc-store.js';
import { textFiles } from '../testing/text-files.js';
import { Allocations } from './allocations.js';

const create = ({
  clock = new SimClock(),
  driver = new FakeTaskDriver({ clock }),
  store = new MemoryAllocStore(),
  directories = new MemoryAllocDirs(),
  maxAllocs = 50,
  hooks = [] as readonly AllocationHook[],
} = {}) => {
  const reports: AllocReport[] = [];
  const servers = { areOut: false };
  const logger = new RecordingLogger();
  const allocations = new Allocations(
    { maxKillTimeoutMs: 30_000, maxAllocs },
    {
      drivers: new Map([['fake', driver]]),
      hooks,
      directories,
      networks: NO_NETWORKS,
      read: textFiles({}),
      store,
      node: () => EXAMPLE_NODE,
      host: {},
      signIdentities: async () => [],
      send: async (sent) => {
        if (servers.areOut) throw new Error('no servers');
        reports.push(...sent);
      },
      clock,
      random: new FixedRandom(0),
      logger,
    },
  );
  /** Does what the allocation watch would do. */
  const sync = async (...assigned: readonly AssignedAllocation[]): Promise<readonly string[]> => {
    const allocs = Object.fromEntries(assigned.map(({ allocation }) => [allocation.id, allocation.allocModifyIndex]));
    const wanted = allocations.outdated(allocs);
    allocations.apply(
      allocs,
      assigned.filter(({ allocation }) => wanted.includes(allocation.id)),
      allocations.ids().filter((id) => !(id in allocs)),
    );
    await clock.advance(0);
    return wanted;
  };
  const statuses = (): readonly string[] => allocations.list().map(({ clientStatus }) => clientStatus);
  const begin = async (): Promise<void> => {
    await allocations.restore();
    allocations.contact({ isHeartbeat: true, isReconnect: false });
    await clock.advance(0);
  };
  return { allocations, begin, clock, driver, directories, logger, reports, servers, statuses, store, sync };
};

const stopped = ({ allocation, ...rest }: AssignedAllocation): AssignedAllocation => ({
  ...rest,
  allocation: { ...allocation, desiredStatus: 'stop', allocModifyIndex: allocation.allocModifyIndex + 1 },
});

describe('allocations from the servers', () => {
  test('run and are reported', async () => {
    const { begin, clock, driver, reports, statuses, sync } = create();
    await begin();
    expect(await sync(exampleAlloc())).toEqual([allocId(1)]);
    expect([driver.history, statuses()]).toEqual([['start main@0'], ['running']]);
    await clock.advance(200);
    expect(reports).toMatchObject([
      { id: allocId(1), clientStatus: 'running', clientDescription: 'Tasks are running' },
    ]);
    expect(await sync(exampleAlloc())).toEqual([]);
  });

  test('are stopped on request and reported as complete', async () => {
    const { begin, clock, reports, statuses, sync } = create();
    await begin();
    await sync(exampleAlloc());
    await sync(stopped(exampleAlloc()));
    await clock.advance(200);
    expect([statuses(), reports.at(-1)?.clientStatus]).toEqual([['complete'], 'complete']);
  });

  test('are stopped and removed when the servers have deleted them', async () => {
    const { allocations, begin, clock, driver, directories, store, sync } = create();
    driver.stopsAfterMs = 1_000;
    await begin();
    await sync(exampleAlloc());
    await sync();
    expect(driver.history.at(-1)).toBe('stop main default 5000@0');
    await clock.advance(1_000);
    expect([allocations.list(), directories.directories.size, store.records.size]).toEqual([[], 0, 0]);
    expect(() => allocations.get(allocId(1))).toThrow('Unknown allocation');
  });

  test('end with their shutdown delay and poststop tasks when the servers have deleted them', async () => {
    const { allocations, begin, clock, driver, sync } = create();
    await begin();
    const tasks = [exampleTask('main'), exampleTask('clean', hook('poststop'))];
    await sync(exampleAlloc({ tasks, group: { shutdownDelayMs: 3_000 } }));
    await sync();
    await clock.advance(3_000);
    expect(driver.history).toEqual(['start main@0', 'stop main default 5000@3000', 'start clean@3000']);
    // Lists without the allocation keep arriving.
    await sync();
    driver.end('clean', GOOD_END);
    await clock.advance(0);
    expect([driver.history.length, allocations.list()]).toEqual([3, []]);
  });

  test('do not run once they are stopped, and are reported as complete if the servers still expect a status', async () => {
    const { begin, clock, driver, reports, sync } = create();
    await begin();
    await sync(
      exampleAlloc({ id: allocId(1), allocation: { clientStatus: 'failed' } }),
      exampleAlloc({ id: allocId(2), allocation: { clientStatus: 'running', desiredStatus: 'stop' } }),
      exampleAlloc({ id: allocId(3), allocation: { clientStatus: 'lost', desiredStatus: 'stop' } }),
    );
    await clock.advance(1_000);
    expect([driver.history, reports.map(({ id, clientStatus }) => [id, clientStatus])]).toEqual([
      [],
      [[allocId(2), 'complete']],
    ]);
  });

  test('are saved as soon as the disk accepts writes', async () => {
    const { allocations, begin, clock, store, sync } = create();
    await begin();
    store.isFull = true;
    await sync(exampleAlloc());
    await clock.advance(60_000);
    expect(store.records.size).toBe(0);
    store.isFull = false;
    await clock.advance(5_000);
    expect(store.records.get(allocId(1))?.tasks['main']?.handle).toEqual({ pid: 101 });
    store.isFull = true;
    await allocations.stop({ killTasks: false });
    expect(clock.pending).toBe(0);
  });

  test('are ignored if their id is invalid', async () => {
    const { begin, driver, statuses, sync } = create();
    await begin();
    await sync(exampleAlloc({ id: '../../etc' }));
    expect([driver.history, statuses()]).toEqual([[], []]);
  });

  test('wait for the previous allocation if it is on this node', async () => {
    const { begin, clock, driver, sync } = create();
    driver.stopsAfterMs = 2_000;
    await begin();
    const before = exampleAlloc({ id: allocId(1) });
    await sync(before);
    const next = exampleAlloc({ id: allocId(2), allocation: { previousAllocation: allocId(1) } });
    await sync(stopped(before), next);
    expect(driver.history.slice(1)).toEqual(['stop main default 5000@0']);
    await clock.advance(2_000);
    expect(driver.history.slice(2)).toEqual(['start main@2000']);
  });

  test('wait for the end of others if the node has no room for both', async () => {
    const resources = (cpuShares: number, port: number) => ({
      tasks: { main: { cpu: { cpuShares }, memory: { memoryMb: 1, memoryMaxMb: 0 } } },
      shared: { diskMb: 1, networks: [], ports: [{ label: 'http', value: port, to: 0, hostIp: '' }] },
    });
    for (const [cpuShares, port, startedMs] of [
      [100, 81, 0],
      [100, 80, 2_000],
      [1_000_000, 81, 2_000],
    ] as const) {
      const { begin, clock, driver, sync } = create();
      driver.stopsAfterMs = 2_000;
      await begin();
      const before = exampleAlloc({ id: allocId(1), allocation: { allocatedResources: resources(100, 80) } });
      await sync(before);
      const allocatedResources = resources(cpuShares, port);
      await sync(stopped(before), exampleAlloc({ id: allocId(2), allocation: { allocatedResources } }));
      await clock.advance(3_000);
      expect(driver.history.slice(1)).toContain(`start main@${startedMs}`);
    }
  });

  test('wait for the end of others that have their port, even if these were deleted or the agent restarts', async () => {
    const shared = { diskMb: 1, networks: [], ports: [{ label: 'http', value: 80, to: 0, hostIp: '' }] };
    const allocation = { allocatedResources: { tasks: {}, shared } };
    const before = exampleAlloc({ id: allocId(1), allocation });
    const next = exampleAlloc({ id: allocId(2), allocation });
    for (const isDeleted of [true, false]) {
      const { allocations, begin, sync, ...kept } = create();
      const { clock, driver } = kept;
      const starts = (): number => driver.history.filter((what) => what.startsWith('start')).length;
      driver.stopsAfterMs = 2_000;
      await begin();
      await sync(before);
      const left = isDeleted ? [next] : [stopped(before), next];
      await sync(...left);
      if (!isDeleted) {
        await allocations.stop({ killTasks: false });
        const restarted = create(kept);
        await restarted.begin();
        await restarted.sync(...left);
      }
      await clock.advance(1_000);
      expect(starts()).toBe(1);
      await clock.advance(3_000);
      expect(starts()).toBe(2);
    }
  });

  test('are removed when there are too many, starting with the oldest that have ended', async () => {
    const { allocations, begin, clock, driver, directories, sync } = create({ maxAllocs: 2 });
    await begin();
    const all = [1, 2, 3].map((n) => exampleAlloc({ id: allocId(n), type: 'batch' }));
    for (let n = 1; n <= 3; n += 1) {
      await sync(...all.slice(0, n));
      driver.end('main', n === 2 ? BAD_END : GOOD_END);
      await clock.advance(1_000);
    }
    await clock.advance(100_000);
    expect(allocations.list().map(({ id }) => id)).not.toContain(allocId(1));
    expect([allocations.list().length, directories.directories.has(allocId(1))]).toEqual([2, false]);
    expect(await sync(...all)).toEqual([]);
  });
});

describe('ended allocations', () => {
  const ended = async () => {
    const created = create();
    const { begin, clock, driver, sync } = created;
    await begin();
    const all = [1, 2, 3].map((n) => exampleAlloc({ id: allocId(n), type: 'batch' }));
    for (let n = 1; n <= 2; n += 1) {
      await sync(...all.slice(0, n));
      driver.end('main', GOOD_END);
      await clock.advance(1_000);
    }
    await sync(...all);
    const ids = (): readonly string[] => created.allocations.list().map(({ id }) => id);
    return { ...created, all, ids };
  };

  test('can be removed individually and do not run again', async () => {
    const { all, allocations, directories, ids, store, sync } = await ended();
    await allocations.collect(allocId(2));
    expect(ids()).toEqual([allocId(1), allocId(3)]);
    expect([directories.directories.has(allocId(2)), store.records.has(allocId(2))]).toEqual([false, false]);
    expect(await sync(...all)).toEqual([]);
  });

  test('are removed one after another or only the oldest, and running ones stay', async () => {
    const { allocations, ids } = await ended();
    expect(await allocations.collectOldest()).toBe(true);
    expect(ids()).toEqual([allocId(2), allocId(3)]);
    await allocations.collectAll();
    expect(ids()).toEqual([allocId(3)]);
    expect(await allocations.collectOldest()).toBe(false);
  });

  test('are not removed until all tasks are dead and the servers have acknowledged the end', async () => {
    const { allocations, clock, driver, servers } = await ended();
    const refusal = { code: 'CLIENT_ALLOC_NOT_ENDED', message: expect.stringContaining(allocId(3)) };
    await expect(allocations.collect(allocId(3))).rejects.toMatchObject(refusal);
    driver.end('main', GOOD_END);
    servers.areOut = true;
    const inVain = expect(allocations.collect(allocId(3))).rejects.toMatchObject(refusal);
    await clock.advance(5_000);
    await inVain;
    servers.areOut = false;
    const collected = allocations.collect(allocId(3));
    await clock.advance(60_000);
    await collected;
    await expect(allocations.collect(allocId(3))).rejects.toMatchObject({ code: 'CLIENT_ALLOC_UNKNOWN' });
  });

  test('are removed in the order of their ends after a crash, whichever the servers acknowledge first', async () => {
    const { all, allocations, clock, driver, store } = await ended();
    const records = new Map(store.records);
    await allocations.stop({ killTasks: false });
    for (const [id, record] of records) store.records.set(id, record);
    driver.keepsExits = true;
    driver.end('main', GOOD_END);
    const after = create({ clock, driver, store, maxAllocs: 2 });
    await after.begin();
    await clock.advance(1_000);
    await after.sync(...all);
    await clock.advance(1_000);
    expect(after.allocations.ids()).toEqual([allocId(2), allocId(3)]);
  });

  test('are not taken for allocations without a record while they are being removed', async () => {
    const { all, allocations, directories, logger, sync } = await ended();
    directories.remove = () => new Promise(() => undefined);
    void allocations.collectOldest();
    allocations.resync();
    await sync(...all.slice(1));
    expect(logger.messages().join()).not.toContain('without a record');
  });

  test('do not keep a caller waiting after the agent stops', async () => {
    const { allocations, clock, driver, servers } = await ended();
    driver.end('main', GOOD_END);
    servers.areOut = true;
    await clock.advance(0);
    const collected = expect(allocations.collect(allocId(3))).rejects.toMatchObject({ code: 'CLIENT_ALLOC_NOT_ENDED' });
    await allocations.stop({ killTasks: false });
    await collected;
  });

  test('survive a restart of the agent until the servers have acknowledged the end', async () => {
    const { allocations, begin, clock, driver, store, sync } = create();
    const alloc = exampleAlloc({ type: 'batch' });
    await begin();
    await sync(alloc);
    await clock.advance(1_000);
    driver.end('main', GOOD_END);
    await clock.advance(0);
    await allocations.stop({ killTasks: false });

    const again = create({ clock, driver, store });
    await again.begin();
    await clock.advance(60_000);
    expect([again.statuses(), again.reports]).toEqual([['complete'], []]);
    expect(await again.allocations.collectOldest()).toBe(false);
    await again.sync(alloc);
    await clock.advance(200);
    expect(again.reports).toMatchObject([{ clientStatus: 'complete' }]);
    expect(await again.allocations.collectOldest()).toBe(true);
  });
});

describe('a restart of the agent', () => {
  test('keeps tasks running, fetches their tokens again and reports only running allocations', async () => {
    const { allocations, begin, clock, driver, store, sync } = create();
    await begin();
    await sync(exampleAlloc({ id: allocId(1) }), exampleAlloc({ id: allocId(2), type: 'batch' }));
    driver.end('main', GOOD_END);
    await clock.advance(1_000);
    await allocations.stop({ killTasks: false });
    expect([clock.pending, driver.history.at(-1)]).toEqual([0, 'detach main@1000']);

    const again = create({ clock, driver, store });
    await again.begin();
    await clock.advance(1_000);
    expect(again.statuses().toSorted()).toEqual(['complete', 'running']);
    expect(driver.history.at(-1)).toBe('recover main@1000');
    expect(again.reports.map(({ id }) => id)).toEqual([allocId(1)]);
    const wanted = await again.sync(exampleAlloc({ id: allocId(1) }), exampleAlloc({ id: allocId(2), type: 'batch' }));
    expect(wanted).toEqual([allocId(1), allocId(2)]);
  });

  test('does not restart tasks that the servers have moved to another node', async () => {
    const { allocations, begin, clock, driver, store, sync } = create();
    await begin();
    await sync(exampleAlloc());
    await allocations.stop({ killTasks: false });
    driver.processes.clear();
    const again = create({ clock, driver, store });
    await again.begin();
    await again.sync(stopped(exampleAlloc()));
    await clock.advance(60_000);
    expect(driver.history.slice(2)).toEqual(['recover main@0']);
    expect(again.reports.at(-1)?.clientStatus).toBe('complete');
  });

  test('ends the tasks of an agent without persistent state', async () => {
    const { allocations, begin, driver, sync } = create();
    await begin();
    await sync(exampleAlloc({ group: { shutdownDelayMs: 60_000 } }));
    await allocations.stop({ killTasks: true });
    expect(driver.history.slice(1)).toEqual(['stop main default 5000@0']);
  });

  test('ends tasks with services without waiting for servers, which get no more reports', async () => {
    let services = [{ id: 'web', serviceName: 'web', tags: [], address: '127.0.0.1', port: 80 }];
    const attach: AllocationHook['attach'] = (allocation) => ({
      stopping: () => {
        services = [];
        return allocation.reported(60_000);
      },
      report: () => ({ services }),
    });
    const { allocations, begin, clock, driver, reports, sync } = create({ hooks: [{ name: 'services', attach }] });
    await begin();
    await sync(exampleAlloc());
    await clock.advance(1_000);
    expect(reports.at(-1)?.services).toHaveLength(1);
    await allocations.stop({ killTasks: true });
    expect(driver.history.slice(1)).toEqual(['stop main default 5000@1000']);
  });
});

describe('without servers', () => {
  const strategy = (stopOnClientAfterMs: number): DisconnectStrategy => ({
    lostAfterMs: 0,
    stopOnClientAfterMs,
    replace: true,
    reconcile: 'best_score',
  });
  const group = (stopOnClientAfterMs: number): ExampleOptions => ({
    group: { disconnect: strategy(stopOnClientAfterMs) },
  });

  test('stops allocations after their stop_on_client_after time, if they have one', async () => {
    const { begin, clock, statuses, sync } = create();
    await begin();
    await sync(
      exampleAlloc({ id: allocId(1), ...group(1) }),
      exampleAlloc({ id: allocId(2), ...group(500) }),
      exampleAlloc({ id: allocId(3) }),
    );
    await clock.advance(1);
    expect(statuses()).toEqual(['complete', 'running', 'running']);
    await clock.advance(498);
    expect(statuses()).toEqual(['complete', 'running', 'running']);
    await clock.advance(1);
    expect(statuses()).toEqual(['complete', 'complete', 'running']);
    await clock.advance(3_600_000);
    expect(statuses()).toEqual(['complete', 'complete', 'running']);
  });

  test('restarts the countdown at each heartbeat', async () => {
    const { allocations, begin, clock, statuses, sync } = create();
    await begin();
    await sync(exampleAlloc(group(500)));
    for (let i = 0; i < 10; i += 1) {
      await clock.advance(400);
      allocations.contact({ isHeartbeat: true, isReconnect: false });
    }
    expect(statuses()).toEqual(['running']);
    await clock.advance(500);
    expect(statuses()).toEqual(['complete']);
  });
});

test('reports all running allocations again after the node was disconnected', async () => {
  const { allocations, begin, clock, reports, sync } = create();
  await begin();
  await sync(exampleAlloc());
  await clock.advance(200);
  expect(reports).toHaveLength(1);
  allocations.contact({ isHeartbeat: true, isReconnect: false });
  await clock.advance(2_000);
  expect(reports).toHaveLength(1);
  allocations.contact({ isHeartbeat: true, isReconnect: true });
  await clock.advance(0);
  expect(reports.map(({ clientStatus }) => clientStatus)).toEqual(['running', 'running']);
});

describe('an allocation without a record', () => {
  test('is reported as ended only when its leftover tasks have', async () => {
    const clock = new SimClock();
    const driver = Object.assign(new FakeTaskDriver({ clock }), { clear: () => sleep(clock, 5_000) });
    const { begin, directories, reports, sync } = create({ clock, driver });
    directories.directories.add(allocId(1));
    await begin();
    await sync(stopped(exampleAlloc()));
    await clock.advance(4_000);
    expect(reports).toEqual([]);
    await clock.advance(2_000);
    expect(reports).toMatchObject([{ clientStatus: 'complete' }]);
  });

  test('that has failed is reported with dead tasks, so that its replacement does not wait for them', async () => {
    const { begin, clock, reports, sync } = create();
    await begin();
    const taskStates = { main: { ...TASK_STATE_WIRE.empty, state: 'running' } };
    await sync(exampleAlloc({ allocation: { clientStatus: 'failed', taskStates } }));
    await clock.advance(200);
    expect(reports).toMatchObject([{ clientStatus: 'failed', taskStates: { main: { state: 'dead' } } }]);
  });
});

describe('a stop while a hook prepares a task', () => {
  const stopping = async (killTasks: boolean) => {
    const clock = new SimClock();
    const socket = { isOpen: false, isStopped: false };
    const prepare = async (): Promise<undefined> => {
      await sleep(clock, 1_000);
      socket.isOpen = true;
    };
    const release = (): void => void (socket.isOpen = false);
    const slow: AllocationHook = { name: 'slow', attach: () => ({ forTask: () => ({ prepare, release }) }) };
    const { allocations, sync } = create({ clock, hooks: [slow] });
    await sync(exampleAlloc());
    void allocations.stop({ killTasks }).then(() => (socket.isStopped = true));
    return { clock, socket };
  };

  test.each([true, false])('ends after the hook has settled and is released (killTasks: %s)', async (killTasks) => {
    const { clock, socket } = await stopping(killTasks);
    await clock.advance(999);
    expect(socket.isStopped).toBe(false);
    await clock.advance(1);
    expect(socket).toEqual({ isOpen: false, isStopped: true });
  });
});
