import { TASK_RESOURCES_WIRE } from '@steppe/domain';
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { RunningTask, TaskDriver, TaskStart } from '../drivers/task-driver.js';

/** A driver under test, and an empty directory for one task. */
export interface DriverPlace {
  /** Creates a new instance of the driver. Called again to simulate a restart of the agent. */
  create(): TaskDriver;
  readonly folder: string;
  /** Settings of tasks, as in the `config` block of a job. */
  readonly tasks: {
    /** A task that runs until it is stopped. */
    readonly waiting: Readonly<Record<string, unknown>>;
    /** A task that exits successfully. */
    readonly ending: Readonly<Record<string, unknown>>;
    /** A task that the driver refuses. */
    readonly invalid: Readonly<Record<string, unknown>>;
    /** A task that writes `hello` to its output and exits with code 3; missing if the driver has no such tasks. */
    readonly failing?: Readonly<Record<string, unknown>>;
  };
  /** Whether tasks keep running without the agent. */
  readonly isDurable: boolean;
}

export interface DriverCase {
  /** The requirement as a sentence. */
  readonly title: string;
  /** Rejects if the requirement is not met. Each case needs a directory of its own. */
  readonly run: (place: DriverPlace) => Promise<void>;
}

const ALLOC_ID = '5e8a1f2c-0000-4000-8000-000000000001';
const STOP = { signal: '', timeoutMs: 1_000 };

/** The task as an agent passes it to its driver. */
function createTask({ folder }: DriverPlace, config: TaskStart['config'], before?: TaskStart['before']): TaskStart {
  const allocation = join(folder, ALLOC_ID);
  const [shared, taskDirectory] = [join(allocation, 'alloc'), join(allocation, 'main')];
  const directories = {
    allocation,
    shared,
    local: join(taskDirectory, 'local'),
    secrets: join(taskDirectory, 'secrets'),
  };
  for (const path of [join(shared, 'logs'), directories.local, directories.secrets])
    mkdirSync(path, { recursive: true });
  const origin = { namespace: 'default', jobId: 'job', jobName: 'job', parentJobId: '', group: 'group' };
  return {
    allocId: ALLOC_ID,
    taskName: 'main',
    config,
    env: { PATH: '/usr/bin:/bin' },
    user: '',
    resources: { ...TASK_RESOURCES_WIRE.empty, cpu: 100, memoryMb: 100 },
    taskFolder: taskDirectory,
    logFolder: join(shared, 'logs'),
    logs: { maxFiles: 2, maxFileSizeMb: 1, disabled: false },
    surroundings: {
      folders: directories,
      origin: { ...origin, nodeId: 'node', nodeName: 'node' },
      ports: [],
      mounts: [],
      cores: [],
    },
    before,
  };
}

/** Runs a check on a waiting task, and stops the task in any case. */
async function whileRunning(place: DriverPlace, check: (task: RunningTask) => Promise<void>): Promise<void> {
  const task = await place.create().start(createTask(place, place.tasks.waiting));
  try {
    await check(task);
  } finally {
    await task.stop(STOP);
  }
}

/** A handle after a round trip through JSON. */
const stored = ({ handle }: RunningTask): RunningTask['handle'] =>
  JSON.parse(JSON.stringify(handle)) as RunningTask['handle'];

/** Requirements for every task driver; run each case as a test. */
export const DRIVER_CONFORMANCE: readonly DriverCase[] = [
  {
    title: 'says whether it is healthy, and describes it',
    run: async (place) => {
      const { detected, healthy, healthDescription } = await place.create().fingerprint({ id: 'node' });
      assert.ok(detected || !healthy, 'a healthy driver must be detected');
      assert.notEqual(healthDescription, '');
    },
  },
  {
    title: 'reports the end of a successful task',
    run: async (place) => {
      const task = await place.create().start(createTask(place, place.tasks.ending));
      assert.deepEqual(await task.exit, { exitCode: 0, signal: 0, oomKilled: false, reason: '' });
    },
  },
  {
    title: 'reports the exit code of a failed task, whose output is in its log file',
    run: async (place) => {
      if (place.tasks.failing === undefined) return;
      const start = createTask(place, place.tasks.failing);
      const task = await place.create().start(start);
      assert.equal((await task.exit).exitCode, 3);
      assert.match(readFileSync(join(start.logFolder, 'main.stdout.0'), 'utf8'), /hello/);
    },
  },
  {
    title: 'refuses invalid settings with a reason',
    run: (place) => assert.rejects(place.create().start(createTask(place, place.tasks.invalid)), { message: /\w/ }),
  },
  {
    title: 'stops a task, even if it is asked twice',
    run: async (place) => {
      const task = await place.create().start(createTask(place, place.tasks.waiting));
      await Promise.all([task.stop(STOP), task.stop(STOP)]);
      await task.exit;
      await task.stop(STOP);
    },
  },
  {
    title: 'measures a task, also after its end',
    run: async (place) => {
      let ended: RunningTask | undefined;
      await whileRunning(place, async (task) => {
        ended = task;
        const { memoryBytes, userMs, systemMs } = await task.usage();
        for (const value of [memoryBytes, userMs, systemMs]) assert.ok(value >= 0);
      });
      await ended?.usage();
    },
  },
  {
    title: 'finds a task again after a restart of the agent if tasks outlive it',
    run: async (place) => {
      const first = await place.create().start(createTask(place, place.tasks.waiting));
      await first.detach();
      const found = await place.create().recover(stored(first), createTask(place, place.tasks.waiting));
      assert.equal(found !== undefined, place.isDurable);
      await found?.stop(STOP);
    },
  },
  {
    title: 'starts no second task if an agent was killed before it could record the first',
    run: async (place) => {
      if (!place.isDurable) return;
      const first = await place.create().start(createTask(place, place.tasks.waiting, {}));
      const again = await place.create().start(createTask(place, place.tasks.waiting, {}));
      assert.deepEqual(stored(again), stored(first));
      await again.stop(STOP);
      await first.exit;
      // A run that the agent knows to have ended does not count.
      const next = await place.create().start(createTask(place, place.tasks.waiting, stored(first)));
      assert.notDeepEqual(stored(next), stored(first));
      await next.stop(STOP);
    },
  },
];
