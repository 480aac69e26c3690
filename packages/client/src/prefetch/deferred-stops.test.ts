import { describe, expect, test } from '@jest/globals';
import type { Allocation, AssignedAllocation, Task } from '@steppe/domain';
import { STOPPED_FOR_UPDATE, wasSetUp, withTransition } from '@steppe/domain/internal';
import { Deferred } from '@steppe/runtime';
import { RecordingLogger, SimClock } from '@steppe/testing';
import { Allocations } from '../alloc/allocations.js';
import type { TaskPrefetch } from '../drivers/task-driver.js';
import type { AllocationHook } from '../hooks/allocation-hook.js';
import { DeniedUsers } from '../hooks/denied-users.js';
import { allocId, exampleAlloc, exampleTask, type ExampleOptions } from '../testing/example-alloc.js';
import { EXAMPLE_NODE } from '../testing/example-node.js';
import { hook, NO_NETWORKS } from '../testing/example-runner.js';
import { BAD_END, FakeTaskDriver } from '../testing/fake-task-driver.js';
import { FixedRandom } from '../testing/fixed-random.js';
import { MemoryAllocDirs } from '../testing/memory-alloc-dirs.js';
import { MemoryAllocStore } from '../testing/memory-alloc-store.js';
import { textFiles } from '../testing/text-files.js';

const [OLD, NEW] = [allocId(1), allocId(2)];
const MINUTE_MS = 60_000;

class PullingDriver extends FakeTaskDriver {
  readonly pulls: (TaskPrefetch & { readonly done: Deferred<Error | undefined> })[] = [];
  hasImages = false;

  async prefetch(task: TaskPrefetch): Promise<void> {
    const done = new Deferred<Error | undefined>();
    this.pulls.push({ ...task, done });
    if (this.hasImages) return;
    task.report('Downloading image');
    const failure = await done.promise;
    if (failure !== undefined) throw failure;
  }
}

const old = exampleAlloc({ tasks: [exampleTask('old')], allocation: { jobType: 'service', clientStatus: 'running' } });

const changed = (assigned: AssignedAllocation, changes: Partial<Allocation>): AssignedAllocation => ({
  ...assigned,
  allocation: { ...assigned.allocation, allocModifyIndex: assigned.allocation.allocModifyIndex + 1, ...changes },
});

const stopped = changed(old, { desiredStatus: 'stop', desiredDescription: STOPPED_FOR_UPDATE, nextAllocation: NEW });

const replacement = ({ allocation, ...options }: ExampleOptions = {}): AssignedAllocation =>
  exampleAlloc({
    id: NEW,
    tasks: [exampleTask('new')],
    allocation: { previousAllocation: OLD, allocModifyIndex: 11, ...allocation },
    ...options,
  });

/** An agent. Another one with the same `machine` is its successor. */
async function startAgent({ machine = newMachine(), prefetchImages = true, hooks = [] as AllocationHook[] } = {}) {
  const { clock, driver } = machine;
  const allocations = new Allocations(
    { maxKillTimeoutMs: 30_000, maxAllocs: 50, prefetchImages },
    {
      ...machine,
      drivers: new Map([
        ['fake', driver],
        ['plain', new FakeTaskDriver({ clock, name: 'plain' })],
      ]),
      hooks,
      deniedUsers: new DeniedUsers({ users: new Set(['root']), drivers: new Set(['fake']) }),
      networks: NO_NETWORKS,
      read: textFiles({}),
      node: () => EXAMPLE_NODE,
      host: {},
      signIdentities: async () => [],
      send: async () => undefined,
      random: new FixedRandom(0),
      logger: new RecordingLogger(),
    },
  );
  await allocations.restore();
  await clock.advance(0);
  /** One answer of the servers, which lists some allocations and contains others. */
  const answer = async (listed: readonly AssignedAllocation[], sent = listed): Promise<void> => {
    const indexes = Object.fromEntries(listed.map(({ allocation }) => [allocation.id, allocation.allocModifyIndex]));
    const wanted = allocations.outdated(indexes);
    allocations.apply(
      indexes,
      sent.filter(({ allocation }) => wanted.includes(allocation.id) || !Object.hasOwn(indexes, allocation.id)),
      allocations.ids().filter((id) => !(id in indexes)),
    );
    await clock.advance(0);
  };
  const events = (id: string): readonly string[] =>
    Object.values(allocations.get(id).report.taskStates)
      .flatMap((state) => state.events)
      .filter(({ type }) => type === 'Image Prefetch')
      .map(({ displayMessage }) => displayMessage);
  const running = (): readonly string[] => [...driver.processes.values()].map(({ start }) => start.taskName);
  const finish = async (index = 0): Promise<void> => {
    driver.pulls[index]?.done.resolve(undefined);
    await clock.advance(0);
  };
  return { allocations, answer, clock, driver, events, finish, machine, running };
}

function newMachine() {
  const clock = new SimClock();
  return {
    clock,
    driver: new PullingDriver({ clock }),
    store: new MemoryAllocStore(),
    directories: new MemoryAllocDirs(),
  };
}

/** An agent that runs the old allocation. */
async function serving(options?: Parameters<typeof startAgent>[0]) {
  const agent = await startAgent(options);
  await agent.answer([old]);
  return agent;
}

/** An agent that has received an update. */
async function updating(next = replacement()) {
  const agent = await serving();
  await agent.answer([stopped, next]);
  return agent;
}

type Agent = Awaited<ReturnType<typeof startAgent>>;

describe('an update on the same node', () => {
  test('stops the old allocation only when the images of all new tasks are there', async () => {
    const { clock, finish, running } = await updating(
      replacement({ tasks: [exampleTask('new'), exampleTask('side', hook('prestart', true))] }),
    );
    await finish(0);
    await clock.advance(MINUTE_MS);
    expect(running()).toEqual(['old']);
    await finish(1);
    expect(running()).toEqual(['side', 'new']);
  });

  test('looks like any other moment to the hooks of the old allocation', async () => {
    const seen: string[] = [];
    const spy: AllocationHook = {
      name: 'spy',
      attach: (allocation) =>
        allocation.id === OLD
          ? {
              updated: () => void seen.push(allocation.current().allocation.desiredStatus),
              stopping: async () => void seen.push('stopping'),
            }
          : undefined,
    };
    const { answer, finish } = await serving({ hooks: [spy] });
    await answer([stopped, replacement()]);
    expect(seen).toEqual(['run']);
    await finish();
    expect(seen).toEqual(['run', 'stop', 'stopping']);
  });

  test('tells both allocations what they wait for, without making the new one count as set up', async () => {
    const { allocations, events } = await updating();
    expect(events(OLD)).toEqual(['Running until the images of replacement 5e8a1f2c have been pulled']);
    expect(events(NEW)).toEqual([
      'Pulling images while previous allocation 5e8a1f2c keeps running',
      'Downloading image',
    ]);
    expect(wasSetUp(allocations.get(NEW).report)).toBe(false);
  });

  test('takes no time and causes no events if the node has the images', async () => {
    const { answer, clock, driver, events, running } = await serving();
    driver.hasImages = true;
    await answer([stopped, replacement()]);
    expect(running()).toEqual(['new']);
    await clock.advance(MINUTE_MS);
    expect([events(OLD), events(NEW)]).toEqual([[], []]);
  });

  test('lets the driver release an image when its task has started, and no earlier', async () => {
    const { answer, clock, driver, finish } = await serving();
    driver.stopsAfterMs = 3_000;
    await answer([stopped, replacement({ tasks: [exampleTask('new'), exampleTask('clean', hook('poststop'))] })]);
    await Promise.all([finish(0), finish(1)]);
    const released = (): readonly boolean[] => driver.pulls.map(({ signal }) => signal.aborted);
    expect(released()).toEqual([false, false]);
    await clock.advance(3_000);
    expect(released()).toEqual([true, false]);
  });

  test('keeps another allocation from starting on a port of the old one', async () => {
    const port = { label: 'http', value: 80, to: 0, hostIp: '10.0.0.1' };
    const allocatedResources = { tasks: {}, shared: { diskMb: 0, networks: [], ports: [port] } } as never;
    const other = exampleAlloc({ id: allocId(3), tasks: [exampleTask('other')], allocation: { allocatedResources } });
    const { answer, finish, running } = await serving();
    await answer([changed(stopped, { allocatedResources }), replacement(), other]);
    expect(running()).toEqual(['old']);
    await finish();
    expect(running().toSorted()).toEqual(['new', 'other']);
  });
});

describe('the driver', () => {
  const config = { image: 'app:${TAG}-${node.datacenter}', auth: [{ password: '${secret.hub.password}' }] };
  const prefetchOf = async (task: Partial<Task>) =>
    (await updating(replacement({ tasks: [exampleTask('new', { config, env: { TAG: '2' }, ...task })] }))).driver.pulls;

  test('gets interpolated settings, and the names of those that depend on hooks', async () => {
    const [pull] = await prefetchOf({});
    expect([pull?.config, pull?.unresolved]).toEqual([{ image: `app:2-${EXAMPLE_NODE.datacenter}` }, ['auth']]);
  });

  test('does not get a value that a template may replace', async () => {
    const [pull] = await prefetchOf({ templates: [{ env: true }] as never });
    expect([pull?.config, pull?.unresolved]).toEqual([{}, ['image', 'auth']]);
  });

  test('is not asked about a task whose user the node denies', async () => {
    expect(await prefetchOf({ user: 'root' })).toEqual([]);
  });
});

describe('the wait ends at once', () => {
  const next = replacement();
  const drained = changed(next, {
    desiredTransition: withTransition(next.allocation, { migrate: true }).desiredTransition,
  });
  const migrated = changed(stopped, { desiredTransition: drained.allocation.desiredTransition });

  test.each<[string, (agent: Agent) => unknown]>([
    ['if the replacement is stopped', ({ answer }) => answer([stopped, changed(next, { desiredStatus: 'stop' })])],
    ['if the replacement is evicted', ({ answer }) => answer([stopped, changed(next, { desiredStatus: 'evict' })])],
    ['if the replacement is deleted', ({ answer }) => answer([stopped])],
    ['if the node drains', ({ answer }) => answer([stopped, drained])],
    ['if the job is purged', ({ answer }) => answer([])],
    ['if a user stops the old allocation', ({ answer }) => answer([migrated, next])],
    ['if the old allocation is lost', ({ answer }) => answer([changed(stopped, { clientStatus: 'lost' }), next])],
    ['if the old task ends', ({ driver }) => driver.end('old', BAD_END)],
  ])('%s', async (_, happen) => {
    const agent = await updating();
    await happen(agent);
    await agent.clock.advance(0);
    expect(agent.running()).not.toContain('old');
    await agent.clock.advance(MINUTE_MS);
    expect(agent.driver.history.filter((entry) => entry.startsWith('start old'))).toHaveLength(1);
  });

  test('if a pull fails, which does not fail the replacement', async () => {
    const { clock, driver, events, running } = await updating();
    driver.pulls[0]?.done.resolve(new Error('manifest unknown'));
    await clock.advance(0);
    expect(running()).toEqual(['new']);
    for (const id of [OLD, NEW]) expect(events(id).at(-1)).toBe('No longer waiting for images: manifest unknown');
  });

  test('and cancels the pull if the job is stopped, without a shutdown delay on request', async () => {
    const { answer, driver, running } = await startAgent();
    const { job } = exampleAlloc({ tasks: [exampleTask('old')], group: { shutdownDelayMs: MINUTE_MS } });
    await answer([{ ...old, job }]);
    await answer([{ ...stopped, job }, next]);
    const hurried = { ...next, allocation: withTransition(next.allocation, { noShutdownDelay: true }) };
    await answer([{ ...stopped, job }, changed(hurried, { desiredStatus: 'stop' })]);
    expect([running(), driver.pulls[0]?.signal.aborted]).toEqual([[], true]);
  });

  test('and leaves the old allocation running if a restore has undone the update', async () => {
    const { allocations, answer, clock, driver, running } = await updating();
    allocations.resync();
    await answer([old]);
    await clock.advance(60 * MINUTE_MS);
    expect([running(), driver.pulls[0]?.signal.aborted]).toEqual([['old'], true]);
  });
});

/** A replacement in a deployment with a deadline of five minutes. */
function deployed(deadlines: object = { healthyDeadlineMs: 5 * MINUTE_MS }): AssignedAllocation {
  const { job, ...rest } = replacement({ allocation: { deploymentId: 'd1' } });
  const taskGroups = job.taskGroups.map((group) => ({ ...group, update: { ...group.update, ...deadlines } as never }));
  return { ...rest, job: { ...job, taskGroups } };
}

test.each([
  ['healthy_deadline', deployed({ healthyDeadlineMs: 2 * MINUTE_MS, progressDeadlineMs: 0 }), 2],
  ['progress_deadline', deployed({ healthyDeadlineMs: 4 * MINUTE_MS, progressDeadlineMs: 3 * MINUTE_MS }), 3],
  ['half an hour without a deployment', replacement(), 30],
])('the wait ends after %s', async (_, next, minutes) => {
  const { clock, events, running } = await updating(next);
  await clock.advance(minutes * MINUTE_MS - 1);
  expect(running()).toEqual(['old']);
  await clock.advance(1);
  expect([running(), events(OLD).at(-1)]).toEqual([['new'], 'No longer waiting for images: the deadline has passed']);
});

describe('nothing waits', () => {
  test.each<[string, Partial<Allocation>]>([
    ['a stopped job', { desiredDescription: 'alloc not needed due to job update' }],
    ['a migration', { desiredDescription: 'alloc is being migrated' }],
    ['a preemption', { desiredStatus: 'evict' }],
    ['a lost allocation', { clientStatus: 'lost' }],
    ['a batch job', { jobType: 'batch' }],
  ])('for %s', async (_, changes) => {
    const { answer, driver, running } = await serving();
    await answer([changed(stopped, changes), replacement()]);
    expect([running(), driver.pulls]).toEqual([['new'], []]);
  });

  test.each([
    ['on another node', []],
    ['whose driver cannot prefetch', [replacement({ tasks: [exampleTask('new', { driver: 'plain' })] })]],
  ])('for a replacement %s', async (_, others) => {
    const { answer, running } = await serving();
    await answer([stopped, ...others]);
    expect(running()).toEqual([]);
  });

  test('without prefetchImages', async () => {
    const { answer, driver, running } = await serving({ prefetchImages: false });
    await answer([stopped, replacement()]);
    expect([running(), driver.pulls]).toEqual([['new'], []]);
  });
});

describe('a replacement that arrives in another answer', () => {
  const unlinked = changed(old, { desiredStatus: 'stop', desiredDescription: STOPPED_FOR_UPDATE });
  const linked = changed(stopped, {});

  test.each<[string, (agent: Agent) => Promise<void>]>([
    ['it is placed after the stop', ({ answer }) => answer([unlinked])],
    ['it is listed, but not sent', ({ answer }) => answer([stopped, replacement()], [stopped])],
    ['the list is older than the stop', ({ answer }) => answer([stopped], [linked])],
    ['it comes first', ({ answer }) => answer([old, replacement()])],
  ])('is waited for if %s', async (_, first) => {
    const agent = await serving();
    await first(agent);
    await agent.clock.advance(3_000);
    await agent.answer([linked, replacement()]);
    await agent.clock.advance(MINUTE_MS);
    expect(agent.running()).toEqual(['old']);
    await agent.finish();
    expect(agent.running()).toEqual(['new']);
  });

  test('is not waited for once it is known to be elsewhere', async () => {
    const { answer, running } = await serving();
    await answer([unlinked]);
    await answer([linked]);
    expect(running()).toEqual([]);
  });

  test('is given ten seconds', async () => {
    const { answer, clock, running } = await serving();
    await answer([unlinked]);
    await clock.advance(9_999);
    expect(running()).toEqual(['old']);
    await clock.advance(1);
    expect(running()).toEqual([]);
  });
});

describe('an agent that stops', () => {
  async function interrupted() {
    const first = await updating(deployed());
    await first.clock.advance(3 * MINUTE_MS);
    await first.allocations.stop({ killTasks: false });
    return first;
  }

  test('cancels the pull and leaves the old allocation running', async () => {
    const { clock, driver, running } = await interrupted();
    expect([running(), driver.pulls[0]?.signal.aborted, clock.pending]).toEqual([['old'], true, 0]);
  });

  test('has a successor that pulls again, with the same deadline', async () => {
    const { answer, clock, driver, events, running } = await startAgent({ machine: (await interrupted()).machine });
    await answer([stopped, deployed()]);
    await clock.advance(2 * MINUTE_MS - 1);
    expect([running(), driver.pulls.length, events(OLD).length]).toEqual([['old'], 2, 1]);
    await clock.advance(1);
    expect(running()).toEqual(['new']);
  });

  test('has a successor that does not start an old task again that has gone meanwhile', async () => {
    const { driver, machine } = await interrupted();
    driver.processes.clear();
    const { answer, running } = await startAgent({ machine });
    await answer([stopped, deployed()]);
    expect([running(), driver.history.filter((entry) => entry.startsWith('start old')).length]).toEqual([['new'], 1]);
  });

  test('has a successor without prefetchImages that stops the old allocation', async () => {
    const { machine } = await interrupted();
    const { answer, running } = await startAgent({ machine, prefetchImages: false });
    await answer([stopped, deployed()]);
    expect(running()).toEqual(['new']);
  });

  test('halts the old allocation at once for a shutdown of the machine', async () => {
    const { allocations, clock, driver, running } = await updating();
    const halted = allocations.halt();
    await clock.advance(0);
    expect([await halted, running(), driver.pulls[0]?.signal.aborted]).toEqual([true, [], true]);
  });
});
