import { expect, test } from '@jest/globals';
import { TASK_GROUP_WIRE, type AssignedAllocation, type TaskGroup } from '@steppe/domain';
import { silentLogger } from '@steppe/runtime';
import { abortable } from '@steppe/runtime/internal';
import { SeededRandom, SimClock } from '@steppe/testing';
import fc from 'fast-check';
import { exampleAlloc, exampleTask } from '../testing/example-alloc.js';
import { EXAMPLE_NODE } from '../testing/example-node.js';
import { hook, NO_NETWORKS } from '../testing/example-runner.js';
import { BAD_END, GOOD_END } from '../testing/fake-task-driver.js';
import { LifecycleInvariants } from '../testing/lifecycle-invariants.js';
import { MemoryAllocDirs } from '../testing/memory-alloc-dirs.js';
import { SimulatedAgent, SimulatedHost } from '../testing/simulated-host.js';
import { textFiles } from '../testing/text-files.js';
import type { AllocRecord } from './alloc-record.js';
import { AllocRunner } from './alloc-runner.js';
import { RecordWriter } from './record-writer.js';
import { TASK_EVENTS } from '../task-events.js';

const OTHER_TASKS = {
  prestart: hook('prestart'),
  'prestart-sidecar': hook('prestart', true),
  other: {},
  leader: { leader: true },
  poststart: hook('poststart'),
  'poststart-sidecar': hook('poststart', true),
  poststop: hook('poststop'),
};

const DELAY = fc.constantFrom(0, 1_000);
const GROUP = fc.record({
  type: fc.constantFrom('service', 'batch'),
  others: fc.subarray(Object.entries(OTHER_TASKS)),
  taskDelayMs: DELAY,
  groupDelayMs: DELAY,
  attempts: fc.constantFrom(0, 2, 50, 50),
  delayMs: DELAY,
});

const allocationOf = ({
  type,
  others,
  taskDelayMs,
  groupDelayMs,
  attempts,
  delayMs,
}: typeof GROUP extends fc.Arbitrary<infer T> ? T : never) =>
  exampleAlloc({
    type,
    tasks: [['main', {}] as const, ...others].map(([name, task]) =>
      exampleTask(name, { ...task, shutdownDelayMs: taskDelayMs }),
    ),
    group: {
      shutdownDelayMs: groupDelayMs,
      networks: TASK_GROUP_WIRE.decode({ Networks: [{ Mode: 'bridge' }] }, 'group').networks,
      restartPolicy: { attempts, intervalMs: 600_000, delayMs, mode: 'fail', renderTemplates: false },
    },
  });

/** Those that end the allocation are rare, or little else would be tried. */
const WEIGHTS = {
  finishSetUpTasks: 12,
  sync: 10,
  exit: 4,
  exitBadly: 4,
  failStart: 2,
  restartTask: 4,
  unhealthyTask: 3,
  restartRunning: 4,
  restartAll: 4,
  unhealthyGroup: 3,
  update: 2,
  crash: 5,
  restartAgent: 3,
  reboot: 3,
  shutDown: 3,
  powerLoss: 3,
  failTask: 1,
  stop: 1,
  stopWithoutDelay: 1,
};
type Action = keyof typeof WEIGHTS;

const STEP = fc.record({
  action: fc.oneof(
    ...Object.entries(WEIGHTS).map(([action, weight]) => ({ weight, arbitrary: fc.constant(action as Action) })),
  ),
  task: fc.nat(7),
  /** `undefined`: not even the microtasks run before the next step. */
  pauseMs: fc.constantFrom(undefined, 0, 50, 200, 700, 2_000, 6_000),
});

const CAUSE = TASK_EVENTS.restartSignaled('injected');
const LONG_MS = 120_000;

/** One allocation on a machine whose agents come and go. */
class World {
  readonly clock = new SimClock();
  readonly violations: string[] = [];
  readonly host: SimulatedHost;
  readonly #random: SeededRandom;
  /** As the servers have it. */
  #assigned: AssignedAllocation;
  #stored: AllocRecord | undefined;
  agent!: SimulatedAgent;
  invariants!: LifecycleInvariants;
  runner!: AllocRunner;
  #writer!: RecordWriter;

  constructor(assigned: AssignedAllocation, seed: number) {
    this.#random = new SeededRandom(seed);
    this.host = new SimulatedHost(this.clock, this.#random);
    this.#assigned = assigned;
    this.#startAgent();
  }

  async act(action: Action, index: number): Promise<void> {
    const { host, invariants, runner } = this;
    const tasks = invariants.allocation?.tasks() ?? [];
    const task = tasks[index % tasks.length];
    const process = host.processes.get(task?.name ?? '');
    const alone = (request: () => unknown) => () => {
      invariants.stoppedAlone.add(process);
      return request();
    };
    const actions: Record<Action, () => unknown> = {
      finishSetUpTasks: () => {
        for (const name of ['prestart', 'poststart']) host.end(host.processes.get(name), GOOD_END);
      },
      sync: () => this.#sync(),
      exit: () => host.end(process, GOOD_END),
      exitBadly: () => host.end(process, BAD_END),
      failStart: () => (host.failingStarts += 1),
      restartTask: alone(() => task?.restart(CAUSE)),
      unhealthyTask: alone(() => task?.restartUnhealthy(CAUSE)),
      failTask: alone(() => task?.fail(CAUSE)),
      restartRunning: () => runner.restart({ task: '', allTasks: false }),
      restartAll: () => runner.restart({ task: '', allTasks: true }),
      unhealthyGroup: () => invariants.allocation?.restartUnhealthy(CAUSE),
      update: () => this.#sync({ job: { ...this.#assigned.job, version: this.#assigned.job.version + 1 } }),
      stop: () => this.#stop(false),
      stopWithoutDelay: () => this.#stop(true),
      crash: () => this.#crash(),
      reboot: () => this.#crash(() => host.reboot(true)),
      powerLoss: () => this.#crash(() => host.reboot(false)),
      restartAgent: () => undefined,
      shutDown: () => undefined,
    };
    if (action === 'restartAgent') await this.#restartAgent();
    if (action === 'shutDown') await this.#shutDown();
    Promise.resolve(actions[action]()).catch((error: Error & { code?: string }) => {
      if (!/^CLIENT_(TASK|ALLOC)_NOT_RUNNING$/.test(error.code ?? '')) this.violations.push(error.message);
    });
  }

  /** Lets time pass until a promise has resolved. */
  async settle(promise: Promise<unknown>, what: string): Promise<void> {
    let isSettled = false;
    void promise.then(() => (isSettled = true));
    await this.clock.advance(LONG_MS);
    if (!isSettled) this.violations.push(`${what} never ends`);
  }

  #sync(change: Partial<AssignedAllocation> = {}): void {
    this.#assigned = { ...this.#assigned, ...change };
    this.invariants.isConfirmed = true;
    this.invariants.skipsDelays ||= this.#assigned.allocation.desiredTransition?.noShutdownDelay === true;
    this.runner.update(this.#assigned);
  }

  #stop(noShutdownDelay: boolean): void {
    const desiredTransition = { migrate: false, reschedule: false, forceReschedule: false, noShutdownDelay };
    this.#sync({ allocation: { ...this.#assigned.allocation, desiredStatus: 'stop', desiredTransition } });
  }

  #crash(meanwhile = (): void => undefined): void {
    this.agent.isAlive = false;
    meanwhile();
    this.#startAgent();
  }

  async #shutDown(): Promise<void> {
    const { host, invariants, runner } = this;
    invariants.isHalting = true;
    await this.settle(runner.halt(), 'the halt');
    if ([...host.processes.keys()].some((name) => host.isRunning(name)))
      this.violations.push('a task delays the shutdown');
    await this.#restartAgent(() => host.reboot(true));
  }

  async #restartAgent(meanwhile?: () => void): Promise<void> {
    const saved = this.runner.detach().then(() => this.#writer.save());
    await this.settle(saved, 'the stop of the agent');
    if (this.agent.timers.size > 0 || this.invariants.open.size > 0) this.violations.push('the agent stays busy');
    this.#crash(meanwhile);
  }

  #startAgent(): void {
    const { host, violations } = this;
    const record = this.#stored;
    const agent = new SimulatedAgent(this.clock, this.#random);
    const group = this.#assigned.job.taskGroups[0] as TaskGroup;
    const invariants = new LifecycleInvariants({ agent, group, host, violations });
    const save = async (next: AllocRecord) => {
      await agent.latency();
      this.#stored = next;
    };
    const deps = { clock: agent.clock, random: this.#random, logger: silentLogger };
    const writer = new RecordWriter(() => ({ ...runner.record, acknowledged: '' }), { ...deps, store: { save } });
    const runner: AllocRunner = new AllocRunner(
      record === undefined ? this.#assigned : { ...record, identities: [] },
      { maxKillTimeoutMs: 30_000, ...(record === undefined ? {} : { record }) },
      {
        ...deps,
        drivers: new Map([['fake', host.driver(agent, invariants)]]),
        hooks: [invariants],
        boot: { id: `${host.boot}`, startedAtMs: 0 },
        directories: new MemoryAllocDirs(),
        handovers: { receive: (_, { signal }) => abortable(agent.latency(), signal) },
        networks: { ...NO_NETWORKS, own: host.networks(agent) },
        read: textFiles({}),
        node: () => EXAMPLE_NODE,
        host: {},
        signIdentities: async () => [],
        onChange: () => writer.save(),
      },
    );
    invariants.skipsDelays = runner.assigned.allocation.desiredTransition?.noShutdownDelay === true;
    Object.assign(this, { agent, invariants, runner });
    this.#writer = writer;
    if (record === undefined) this.#sync();
    runner.start();
  }
}

test('tasks run once, in order and with their delays, and leave nothing behind, whatever happens and when', async () => {
  await fc.assert(
    fc.asyncProperty(
      GROUP,
      fc.array(STEP, { maxLength: 40, size: 'max' }),
      fc.integer(),
      async (group, steps, seed) => {
        const world = new World(allocationOf(group), seed);
        for (const { action, task, pauseMs } of steps) {
          await world.act(action, task);
          if (pauseMs !== undefined) await world.clock.advance(pauseMs);
        }
        const { agent, host, invariants, runner } = world;
        await world.act('sync', 0);
        await world.clock.advance(LONG_MS);
        await world.act('finishSetUpTasks', 0);
        await world.clock.advance(LONG_MS);
        const isStuck = !runner.isEnding && runner.report.taskStates['main']?.state === 'pending';
        invariants.stoppedAlone.add(host.processes.get('poststop'));
        await world.settle(runner.abandon(), 'the allocation');
        expect({
          violations: world.violations,
          isStuck,
          processes: [...host.processes.keys()].filter((name) => host.isRunning(name)),
          network: host.namespace,
          hooks: [...invariants.open],
          timers: agent.timers.size,
        }).toEqual({ violations: [], isStuck: false, processes: [], network: undefined, hooks: [], timers: 0 });
      },
    ),
    { numRuns: 500 },
  );
});
