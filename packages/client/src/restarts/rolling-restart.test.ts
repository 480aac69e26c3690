import { describe, expect, test } from '@jest/globals';
import { TASK_GROUP_WIRE, type TaskGroup } from '@steppe/domain';
import type { SlotReply } from '@steppe/domain/internal';
import { SimClock } from '@steppe/testing';
import { once } from 'node:events';
import type { AllocRecord } from '../alloc/alloc-record.js';
import type {
  AllocationHook,
  RollingRestartOptions,
  ServicesHealth,
  TaskHookContext,
} from '../hooks/allocation-hook.js';
import type { SlotServers } from '../servers/slot-link.js';
import { TASK_EVENTS } from '../task-events.js';
import { exampleTask, type ExampleOptions } from '../testing/example-alloc.js';
import { createRunner, hook } from '../testing/example-runner.js';
import { BAD_END, FakeTaskDriver } from '../testing/fake-task-driver.js';

const GRANTED: SlotReply = { status: 'granted', remainingMs: 60_000 };
const QUEUED: SlotReply = { status: 'queued', retryMs: 500, holder: { allocId: '0123456789', hasFailed: false } };
const WAITING = 'Waiting to restart: allocation 01234567 is restarting and not healthy yet';

const groupOf = (update: object = {}, rest: object = {}): Partial<TaskGroup> => {
  const Update = { MinHealthyTime: 10e9, HealthyDeadline: 60e9, ...update };
  const { name: _, tasks: __, ...group } = TASK_GROUP_WIRE.decode({ Count: 3, Update, ...rest }, 'Group');
  return group;
};
const WITH_SERVICE = {
  ShutdownDelay: 2e9,
  Services: [{ Name: 'web', Checks: [{ Type: 'tcp', Interval: 20e9, Timeout: 1e9 }] }],
};

/** An allocation whose leader and checks answer as the test says. */
class Instance {
  readonly clock = new SimClock();
  readonly driver = new FakeTaskDriver({ clock: this.clock });
  reply: SlotReply | Error | 'none' = QUEUED;
  health: ServicesHealth = 'passing';
  calls: string[] = [];
  node: ReturnType<typeof createRunner>;
  readonly #options: ExampleOptions;
  #tasks: readonly TaskHookContext[] = [];

  constructor(options: ExampleOptions) {
    this.#options = { group: groupOf(), ...options };
    this.node = this.#create();
  }

  /** What has happened since the first start. */
  get history(): readonly string[] {
    return this.driver.history;
  }

  texts(task = 'main'): readonly string[] {
    return this.node.runner.report.taskStates[task]?.events.map(({ displayMessage }) => displayMessage) ?? [];
  }

  restarts(task = 'main'): number | undefined {
    return this.node.runner.report.taskStates[task]?.restarts;
  }

  async change(task = 'main', options: RollingRestartOptions = {}): Promise<string | undefined> {
    const context = this.#tasks.find(({ name }) => name === task);
    const outcome = context?.rollingRestart?.(TASK_EVENTS.restartSignaled(`${task} changed`), options);
    await this.clock.advance(0);
    return outcome;
  }

  /** Asks for a restart that is due while its checks fail. */
  heal(): Promise<boolean> | undefined {
    this.health = 'failing';
    return this.#tasks[0]?.restartInTurn(TASK_EVENTS.restartSignaled('sick'), () => this.health === 'failing');
  }

  async restartAgent(): Promise<void> {
    await this.node.runner.detach();
    this.node = this.#create({ ...JSON.parse(JSON.stringify(this.node.runner.record)), acknowledged: '' });
    await this.node.start();
  }

  #create(record?: AllocRecord): ReturnType<typeof createRunner> {
    const { clock, driver } = this;
    const servers: SlotServers = {
      acquire: async (_, signal) => {
        this.calls.push('acquire');
        if (this.reply instanceof Error) throw this.reply;
        return this.reply === 'none' ? once(signal, 'abort').then(() => Promise.reject(signal.reason)) : this.reply;
      },
      renew: async () => void this.calls.push('renew'),
      release: async () => driver.note('release'),
    };
    const services: AllocationHook = {
      name: 'services',
      attach: (allocation) => {
        this.#tasks = allocation.tasks();
        return {
          prepare: async () => driver.note('register'),
          stopping: async () => driver.note('deregister'),
          servicesHealth: () => this.health,
        };
      },
    };
    const restartSlots = { servers, unreachableTimeoutMs: 30_000 };
    return createRunner(this.#options, { clock, driver, hooks: [services], restartSlots, ...(record && { record }) });
  }
}

async function started(options: ExampleOptions = {}, reply: Instance['reply'] = QUEUED): Promise<Instance> {
  const instance = new Instance(options);
  instance.reply = reply;
  await instance.node.start();
  instance.driver.history.length = 0;
  return instance;
}

const stop = (atMs: number, task = 'main'): string => `stop ${task} default 5000@${atMs}`;
const task = (name: string, more: object = {}) => exampleTask(name, { killTimeoutMs: 5_000, ...more });
const TWO_TASKS = [task('main'), task('side', hook('prestart', true))];

describe('waiting for a slot', () => {
  test('says why, merges changes, and restarts once', async () => {
    const web = await started();
    expect(await web.change()).toBe('queued');
    await web.clock.advance(100_000);
    await web.change();
    expect([web.history, web.texts().slice(3)]).toEqual([[], [WAITING]]);
    web.reply = GRANTED;
    await web.clock.advance(100_000);
    expect(web.history).toEqual([stop(100_500), 'start main@100500', 'release@110750']);
    expect(web.texts()).toContain('main changed');
  });

  test.each<[string, ExampleOptions]>([
    ['a group of one', { group: groupOf({}, { Count: 1 }) }],
    ['max_parallel = 0', { group: groupOf({ MaxParallel: 0 }) }],
    ['max_parallel = count', { group: groupOf({ MaxParallel: 3 }) }],
    ['a batch job', { type: 'batch' }],
    ['a task that runs to completion', { tasks: [task('main', hook('poststart')), task('other')] }],
  ])('is skipped for %s', async (_, options) => {
    const web = await started(options);
    expect(await web.change()).toBe('restarted');
    expect([web.restarts(), web.calls]).toEqual([1, []]);
  });

  test('applies to a system job, whose count is 1', async () => {
    const web = await started({ type: 'system', group: groupOf({}, { Count: 1 }) });
    expect([await web.change(), web.restarts()]).toEqual(['queued', 0]);
  });

  test('ends when a check fails, but not while one has no result', async () => {
    const web = await started();
    web.health = 'unknown';
    await web.change();
    await web.clock.advance(5_000);
    web.health = 'failing';
    await web.clock.advance(1_000);
    expect(web.history).toEqual([stop(5_500), 'start main@5500', 'release@5750']);
    expect(web.texts()).toContain('Restarting out of turn: the allocation is not healthy');
  });

  test('ends before a token expires', async () => {
    const web = await started();
    await web.change('main', { maxWaitMs: 1_200 });
    await web.clock.advance(2_000);
    expect(web.history[0]).toBe(stop(1_200));
  });

  test('ends when the task restarts for another reason', async () => {
    const web = await started();
    await web.change();
    await web.node.runner.restart({ task: 'main', allTasks: false });
    web.reply = GRANTED;
    await web.clock.advance(60_000);
    expect(web.history).toEqual([stop(0), 'start main@0', 'release@500']);
  });

  test('does not delay a stop, even while a call hangs', async () => {
    const web = await started({}, 'none');
    await web.change();
    await Promise.all([web.node.runner.stop(), web.clock.advance(0)]);
    await web.clock.advance(60_000);
    expect([web.history, web.calls]).toEqual([['deregister@0', stop(0)], ['acquire']]);
  });

  test.each([
    ['fail', new Error('no servers')],
    ['hang', 'none'],
  ] as const)('is bounded if the calls %s', async (_, reply) => {
    const web = await started({}, reply);
    await web.change();
    await web.clock.advance(60_000);
    expect(web.history).toEqual([stop(30_000), 'start main@30000']);
    expect(web.texts()).toContain('Restarting out of turn: the servers do not answer');
  });

  test('continues after a short outage, and the next one counts from its own start', async () => {
    const web = await started();
    await web.change();
    for (const reply of [new Error('down'), QUEUED, new Error('down'), QUEUED]) {
      web.reply = reply;
      await web.clock.advance(20_000);
    }
    expect(web.history).toEqual([]);
    expect(web.texts()).toContain('Waiting to restart: the servers do not answer. Restarting within 30s');
  });

  test('continues after a restart of the agent', async () => {
    const web = await started();
    await web.change();
    await web.restartAgent();
    await web.clock.advance(5_000);
    expect(web.restarts()).toBe(0);
    web.reply = GRANTED;
    await web.clock.advance(60_000);
    expect([web.restarts(), web.texts()]).toEqual([1, expect.arrayContaining(['main changed'])]);
  });
});

describe('holding a slot', () => {
  test("deregisters the group's services, waits for both delays, and restarts only the changed task", async () => {
    const tasks = [task('main', { shutdownDelayMs: 1_000 }), task('side', hook('prestart', true))];
    const web = await started({ tasks, group: groupOf({}, WITH_SERVICE) }, GRANTED);
    await web.change();
    await web.clock.advance(60_000);
    expect(web.history.slice(0, -1)).toEqual(['deregister@0', stop(3_000), 'register@3000', 'start main@3000']);
    expect(web.history.at(-1)).toMatch(/^release@24\d\d\d$/);
  });

  test('can leave the services registered, and lasts until their checks have run again', async () => {
    const web = await started({ group: groupOf({}, WITH_SERVICE) }, GRANTED);
    await web.change('main', { keepsServices: true });
    await web.clock.advance(60_000);
    expect(web.history).toEqual([stop(0), 'start main@0', 'release@21250']);
  });

  test('is shared by the tasks of the allocation, each with its own cause', async () => {
    const web = await started({ tasks: TWO_TASKS, group: groupOf({}, WITH_SERVICE) }, GRANTED);
    await web.change('main');
    await web.clock.advance(1_000);
    await web.change('side');
    await web.clock.advance(60_000);
    expect(web.history.filter((line) => line.startsWith('deregister'))).toHaveLength(1);
    expect([web.restarts('main'), web.restarts('side')]).toEqual([1, 1]);
    expect(web.texts('side')).toContain('side changed');
    expect(web.calls.filter((call) => call === 'acquire')).toHaveLength(1);
  });

  test.each(['side', ''])("does not swallow a user's restart of %j during the delay", async (name) => {
    const web = await started({ tasks: TWO_TASKS, group: groupOf({}, WITH_SERVICE) }, GRANTED);
    await web.change('main');
    await Promise.all([web.node.runner.restart({ task: name, allTasks: false }), web.clock.advance(60_000)]);
    expect([web.restarts('main'), web.restarts('side')]).toEqual([1, 1]);
  });

  test('lasts until the checks have passed for min_healthy_time, with renewals', async () => {
    const web = await started({}, GRANTED);
    await web.change();
    for (const health of ['unknown', 'passing', 'failing', 'passing', 'passing', 'passing'] as const) {
      web.health = health;
      await web.clock.advance(6_000);
    }
    expect(web.history.at(-1)).toBe('release@28250');
    expect(web.calls.filter((call) => call === 'renew')).toHaveLength(5);
  });

  test('ignores checks with health_check = "task_states"', async () => {
    const web = await started({ group: groupOf({ HealthCheck: 'task_states' }) }, GRANTED);
    web.health = 'failing';
    await web.change();
    await web.clock.advance(60_000);
    expect(web.history.at(-1)).toBe('release@10250');
  });

  test('ends at the deadline with an event', async () => {
    const web = await started({}, GRANTED);
    await web.change();
    web.health = 'failing';
    await web.clock.advance(100_000);
    expect(web.history.at(-1)).toBe('release@60000');
    expect(web.texts().at(-1)).toMatch(/^Not healthy by healthy_deadline of 1m0s/);
  });

  test('is left to the leader when the allocation fails', async () => {
    const web = await started({ group: groupOf({}, { RestartPolicy: { Attempts: 0, Mode: 'fail' } }) }, GRANTED);
    await web.change();
    web.driver.end('main', BAD_END);
    await web.clock.advance(100_000);
    expect([web.node.runner.report.clientStatus, web.history.join()]).toEqual([
      'failed',
      expect.not.stringContaining('release'),
    ]);
  });

  test.each([
    ['failing', 2],
    ['passing', 1],
  ] as const)('with %s checks and another change, makes %i restarts', async (health, count) => {
    const web = await started({}, GRANTED);
    await web.change();
    web.reply = QUEUED;
    web.health = health;
    await web.clock.advance(1_000);
    await web.change();
    await web.clock.advance(30_000);
    expect([web.restarts(), web.texts().includes(WAITING)]).toEqual([count, count === 1]);
  });

  test.each([1_000, 5_000])('survives a restart of the agent after %i ms', async (ms) => {
    const web = await started({ tasks: TWO_TASKS, group: groupOf({}, WITH_SERVICE) }, GRANTED);
    await web.change();
    await web.clock.advance(ms);
    await web.restartAgent();
    await web.clock.advance(9_000);
    expect(web.history.join()).not.toContain('release');
    await web.clock.advance(50_000);
    expect([web.restarts('main'), web.restarts('side')]).toEqual([1, 0]);
    expect(web.history.at(-1)).toMatch(/^release/);
  });
});

test('a slot without a deadline is held until the allocation is healthy, also by the next agent', async () => {
  const web = await started({}, { ...GRANTED, isUntilHealthy: true });
  await web.change();
  web.health = 'failing';
  await web.clock.advance(70_000);
  expect(web.texts().filter((text) => text.includes('The other allocations wait'))).toHaveLength(1);
  await web.restartAgent();
  await web.clock.advance(70_000);
  expect(web.history.join()).not.toContain('release');
  web.health = 'passing';
  await web.clock.advance(11_000);
  expect(web.history.join()).toContain('release');
});

describe('an unhealthy task', () => {
  test('waits for its turn, and frees the slot at the deadline, even if the servers would let it stay', async () => {
    const web = await started();
    const hasBegun = web.heal();
    await web.clock.advance(10_000);
    web.reply = { status: 'granted', remainingMs: 60_000, isUntilHealthy: true };
    await web.clock.advance(100_000);
    expect([await hasBegun, web.history]).toEqual([true, [stop(10_500), 'start main@10500', 'release@70500']]);
  });

  test('leaves the queue if it recovers', async () => {
    const web = await started();
    const hasBegun = web.heal();
    await web.clock.advance(10_000);
    [web.health, web.reply] = ['passing', GRANTED];
    await web.clock.advance(10_000);
    expect([await hasBegun, web.history]).toEqual([false, ['release@10500']]);
  });

  test.each<[string, ExampleOptions]>([
    ['alone', { group: groupOf({}, { Count: 1 }) }],
    ['without servers', {}],
  ])('restarts %s', async (_, options) => {
    const web = await started(options, new Error('no leader'));
    void web.heal();
    await web.clock.advance(31_000);
    expect(web.restarts()).toBe(1);
  });
});
