import { afterAll, beforeEach, describe, expect, test } from '@jest/globals';
import { SystemClock } from '@steppe/runtime';
import { isAlive } from '@steppe/runtime/internal';
import { createTempDirectory, eventually, RecordingLogger, skipUnless } from '@steppe/testing';
import { coresText } from '@steppe/values/internal';
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { rmdir } from 'node:fs/promises';
import { join } from 'node:path';
import { findCgroupVersion, prepareCgroups } from './cgroup-hierarchy.js';
import type { TaskStart } from '../drivers/task-driver.js';
import { cgroupPlan, type CgroupPlan, type TaskLimits } from './cgroup-plan.js';
import { createCgroup, endCgroup, joinFiles } from './task-cgroup.js';
import { limitsOf, TaskCgroups } from './task-cgroups.js';

const LIMITS: TaskLimits = { cpu: 500, memoryMb: 64, memoryMaxMb: 0, cores: [] };
const MIB = 1_048_576;

/** The task `web` of the allocation `a`, with these cores for itself. */
const startOf = (cores: readonly number[]): TaskStart =>
  ({
    allocId: 'a',
    taskName: 'web',
    resources: { cpu: 1, memoryMb: 64, memoryMaxMb: 0 },
    surroundings: { cores },
  }) as Partial<TaskStart> as TaskStart;

let root: string;
beforeEach(() => {
  root = createTempDirectory();
});

/** Files of a plan by path below its place, with their texts. */
const written = (version: 1 | 2, limits: Partial<TaskLimits> = {}) => {
  const plan = cgroupPlan({ version, root: '/c', parent: 'nomad', cores: [0, 1, 2, 3] }, 'a.web', {
    ...LIMITS,
    ...limits,
  });
  return Object.fromEntries(plan.files.map(({ path, text }) => [path.slice('/c/'.length), text]));
};

describe('limits', () => {
  test('are in a tree for each controller with version 1', () => {
    expect(written(1)).toEqual({
      'cpu/nomad/a.web/cpu.shares': '500',
      'memory/nomad/a.web/memory.limit_in_bytes': `${64 * MIB}`,
      'memory/nomad/a.web/memory.swappiness': '0',
    });
    expect(written(1, { memoryMaxMb: 128, cores: [1, 3] })).toMatchObject({
      'memory/nomad/a.web/memory.limit_in_bytes': `${128 * MIB}`,
      'memory/nomad/a.web/memory.soft_limit_in_bytes': `${64 * MIB}`,
      'cpuset/nomad/reserve/a.web/cpuset.cpus': '1,3',
    });
    expect(written(1, { memoryMaxMb: -1 })['memory/nomad/a.web/memory.limit_in_bytes']).toBe('-1');
  });

  test('are in one tree with version 2', () => {
    const scope = 'nomad.slice/share.slice/a.web.scope';
    expect(written(2)).toEqual({
      [`${scope}/cpu.weight`]: '58',
      [`${scope}/memory.max`]: `${64 * MIB}`,
      [`${scope}/memory.swap.max`]: '0',
    });
    expect(written(2, { memoryMaxMb: -1 })).toMatchObject({
      [`${scope}/memory.max`]: 'max',
      [`${scope}/memory.low`]: `${64 * MIB}`,
    });
    expect(written(2, { cores: [0] })).toHaveProperty(['nomad.slice/reserve.slice/a.web.scope/cpuset.cpus'], '0');
  });

  test.each([
    [1, '1'],
    [100, '17'],
    [1_024, '100'],
    [300_000, '10000'],
  ])('%i MHz become the weight %s', (cpu, weight) => {
    expect(Object.values(written(2, { cpu }))[0]).toBe(weight);
  });
});

describe('a simulated system', () => {
  test('uses version 1 if both versions are mounted', () => {
    expect(findCgroupVersion(root)).toBeUndefined();
    for (const directory of ['memory', 'unified']) mkdirSync(join(root, directory));
    expect(findCgroupVersion(root)).toBe(1);
  });

  test('passes the controllers of version 2 on to the groups of tasks', () => {
    writeFileSync(join(root, 'cgroup.controllers'), 'cpu memory');
    const place = prepareCgroups({ root, parent: 'apps' });
    const plan = cgroupPlan(place, 'a.web', LIMITS);
    createCgroup(plan);
    expect(readdirSync(join(root, 'apps.slice', 'share.slice'))).toContain('a.web.scope');
    for (const above of ['', 'apps.slice', 'apps.slice/share.slice']) {
      expect(existsSync(join(root, above, 'cgroup.subtree_control'))).toBe(true);
    }
    expect(joinFiles(plan)).toEqual([join(root, 'apps.slice/share.slice/a.web.scope/cgroup.procs')]);
  });

  test('passes the controllers through each level of a nested parent', () => {
    writeFileSync(join(root, 'cgroup.controllers'), 'cpu memory');
    prepareCgroups({ root, parent: 'apps/steppe' });
    expect(readdirSync(join(root, 'apps')).toSorted()).toEqual(['cgroup.subtree_control', 'steppe.slice']);
  });

  test('names a controller that is missing', () => {
    for (const controller of ['cpu', 'freezer']) mkdirSync(join(root, controller));
    expect(() => prepareCgroups({ root })).toThrow(`${root} lacks the memory controller`);
    writeFileSync(join(root, 'cgroup.controllers'), 'memory pids');
    expect(() => prepareCgroups({ root })).toThrow(`${root} lacks the cpu controller`);
  });

  test("leaves the processes of the machine's root, and of a cgroup that is not the agent's, where they are", () => {
    writeFileSync(join(root, 'cgroup.controllers'), 'cpu memory');
    writeFileSync(join(root, 'cgroup.procs'), '1\n2\n');
    prepareCgroups({ root });
    writeFileSync(join(root, 'cgroup.type'), 'domain\n');
    expect(() => prepareCgroups({ root })).toThrow("it is not the root of the agent's cgroup namespace");
    expect(existsSync(join(root, 'init'))).toBe(false);
  });

  test('protects as much memory in the ancestors as in their tasks', () => {
    writeFileSync(join(root, 'cgroup.controllers'), 'cpu memory');
    const place = prepareCgroups({ root });
    const files = ['', 'share.slice', 'reserve.slice'].map((name) => join(root, 'nomad.slice', name, 'memory.low'));
    for (const file of files) writeFileSync(file, '0');
    const tasks = { a: { memoryMaxMb: 128 }, b: { memoryMaxMb: -1 }, c: { memoryMaxMb: 128, cores: [0] }, d: {} };
    for (const [name, limits] of Object.entries(tasks)) createCgroup(cgroupPlan(place, name, { ...LIMITS, ...limits }));
    expect(files.map((file) => Number(readFileSync(file, 'utf8')) / MIB)).toEqual([192, 128, 64]);
  });

  /** A system with version 1 and four cores. */
  const withControllers = (): void => {
    for (const controller of ['cpu', 'memory', 'freezer', 'cpuset']) mkdirSync(join(root, controller));
    for (const [file, text] of Object.entries({ cpus: '0-3', mems: '0' })) {
      writeFileSync(join(root, 'cpuset', `cpuset.${file}`), `${text}\n`);
    }
  };
  const textOf = (...path: readonly string[]): string => readFileSync(join(root, ...path), 'utf8');

  test('copies cores and memory nodes to the groups of tasks with version 1', () => {
    withControllers();
    expect(prepareCgroups({ root }).cores).toEqual([0, 1, 2, 3]);
    for (const group of ['reserve', 'share']) {
      expect(textOf('cpuset/nomad', group, 'cpuset.cpus')).toBe('0-3');
      expect(textOf('cpuset/nomad', group, 'cpuset.mems')).toBe('0');
    }
  });

  test('keeps tasks off reserved cores with version 1, also those of earlier agents', () => {
    withControllers();
    const cgroups = new TaskCgroups({ root }, { logger: new RecordingLogger() });
    const plan = cgroups.planFor(startOf([]));
    expect(plan?.joined).toEqual([join(root, 'cpuset/nomad/share')]);
    expect(joinFiles(plan as CgroupPlan)).toContain(join(root, 'cpuset/nomad/share/cgroup.procs'));
    const own = cgroups.planFor(startOf([2]));
    expect(own).not.toHaveProperty('joined');
    createCgroup(own as CgroupPlan);
    // Both tasks run, but nothing has moved the first one to the shared group.
    for (const [name, pid] of Object.entries({ 'a.old': '4711', 'a.web': '4712' })) {
      mkdirSync(join(root, 'freezer/nomad', name), { recursive: true });
      writeFileSync(join(root, 'freezer/nomad', name, 'cgroup.procs'), `${pid}\n`);
    }
    cgroups.share([0, 1, 3]);
    expect(textOf('cpuset/nomad/share/cpuset.cpus')).toBe('0-1,3');
    expect(textOf('cpuset/nomad/share/cgroup.procs')).toBe('4711');
  });

  test('keeps tasks off reserved cores with version 2', () => {
    writeFileSync(join(root, 'cgroup.controllers'), 'cpu cpuset memory');
    const slice = join(root, 'nomad.slice');
    mkdirSync(join(slice, 'share.slice'), { recursive: true });
    writeFileSync(join(slice, 'cpuset.cpus.effective'), '0-3\n');
    writeFileSync(join(slice, 'share.slice/cpuset.cpus'), '\n');
    const cgroups = new TaskCgroups({ root }, { logger: new RecordingLogger() });
    expect(cgroups.cores).toEqual([0, 1, 2, 3]);
    cgroups.share([0, 3]);
    expect(textOf('nomad.slice/share.slice/cpuset.cpus')).toBe('0,3');
    expect(cgroups.planFor(startOf([1, 2]))?.files.at(-1)).toEqual({
      path: join(slice, 'reserve.slice/a.web.scope/cpuset.cpus'),
      text: '1,2',
    });
  });

  test('a task with reserved cores does not start where it could use others', () => {
    for (const controller of ['cpu', 'memory', 'freezer']) mkdirSync(join(root, controller));
    const cgroups = new TaskCgroups({ root }, { logger: new RecordingLogger() });
    expect(cgroups.planFor(startOf([]))).toBeDefined();
    expect(() => cgroups.planFor(startOf([0]))).toThrow(
      'cannot reserve cores for the task: this agent cannot use the cpuset controller',
    );
    expect(() => limitsOf(undefined, startOf([0]))).toThrow('cannot reserve cores for the task');
    expect(limitsOf(undefined, startOf([]))).toBeUndefined();
  });

  test.each([
    [{}, '750', '375'],
    [{ total: -1 }, 'max', '4096'],
    [{ total: 900, task: 800 }, '900', '800'],
    [{ task: -1 }, '750', 'max'],
  ])('with room for 1,000 processes, %j allows %s in total and %s for a task', (pidsLimits, total, task) => {
    mkdirSync(join(root, 'nomad.slice'));
    const files = { 'cgroup.controllers': 'cpu memory pids', 'pids.max': '1000', 'nomad.slice/pids.max': '' };
    for (const [name, text] of Object.entries(files)) writeFileSync(join(root, name), text);
    const cgroups = new TaskCgroups({ root, pidsLimits }, { logger: new RecordingLogger() });
    createCgroup(cgroups.planFor(startOf([])) as CgroupPlan);
    expect(['', 'share.slice/a.web.scope'].map((path) => textOf('nomad.slice', path, 'pids.max'))).toEqual([
      total,
      task,
    ]);
  });

  test('keeps the other limits without the pids controller, and warns', () => {
    withControllers();
    const logger = new RecordingLogger();
    expect(new TaskCgroups({ root }, { logger }).planFor(startOf([]))?.folders).toHaveLength(3);
    expect(logger.messages('warn')).toEqual(['tasks run without a limit on processes']);
  });

  test('tasks run without limits if it has no cgroups, which is logged once', () => {
    const logger = new RecordingLogger();
    const cgroups = new TaskCgroups({ root }, { logger });
    const plans = [1, 2].map(() => cgroups.planFor(startOf([])));
    expect(plans).toEqual([undefined, undefined]);
    expect(logger.messages()).toEqual(['tasks run without resource limits']);
  });
});

/** Why real cgroups cannot be used here; `undefined` if they can. */
const TEST_GROUP = `steppe-test-${process.pid}`;
const { problem, cores: realCores } = new TaskCgroups({ parent: TEST_GROUP }, { logger: new RecordingLogger() });
const testWithCgroups = skipUnless(test, problem === undefined, 'needs root and cgroups');
const canMount = problem === undefined && spawnSync('unshare', ['--mount', 'true']).status === 0;
const testWithMounts = skipUnless(test, canMount, 'needs root and cgroups');
const testWithVersion2 = skipUnless(test, canMount && findCgroupVersion() === 2, 'needs root and cgroup v2');
const testWithCores = skipUnless(test, realCores.length > 1, 'needs root and the cpuset controller with two cores');

describe('real cgroups', () => {
  const clock = new SystemClock();
  const directories = ['cpu', 'memory', 'freezer', 'cpuset', 'pids'].flatMap((name) => [
    `${name}/${TEST_GROUP}/share`,
    `${name}/${TEST_GROUP}/reserve`,
    `${name}/${TEST_GROUP}`,
  ]);
  const slice = `${TEST_GROUP}.slice`;
  afterAll(async () => {
    const all = [...directories, `${slice}/share.slice`, `${slice}/reserve.slice`, slice];
    for (const directory of all) await rmdir(join('/sys/fs/cgroup', directory)).catch(() => undefined);
  });
  const run = (plan: CgroupPlan, script: string) => {
    const join = joinFiles(plan).map((file) => `echo 0 >'${file}'`);
    return spawnSync('/bin/sh', ['-c', `(${join.join(' && ')} && ${script})`], { encoding: 'utf8' });
  };

  testWithCgroups('hold a process to its memory, and kill what it leaves behind', async () => {
    const plan = cgroupPlan(prepareCgroups({ parent: TEST_GROUP }), 'a.web', {
      ...LIMITS,
      memoryMb: 16,
    });
    createCgroup(plan);
    const { stdout } = run(plan, '(setsid sleep 100 >/dev/null 2>&1 & echo $!)');
    expect(Number(stdout)).toBeGreaterThan(1);
    const hungry = run(plan, `exec ${process.execPath} -e 'Buffer.alloc(200e6, 1)'`);
    expect([hungry.status, hungry.signal]).toContain(137);
    expect(await endCgroup(plan, clock)).toBe(true);
    expect(plan.folders.filter((directory) => existsSync(directory))).toEqual([]);
    expect(await endCgroup(plan, clock)).toBe(false);
  });

  testWithCgroups('are removed with the cgroups that the task has made, also frozen ones', async () => {
    const plan = cgroupPlan(prepareCgroups({ parent: TEST_GROUP }), 'a.nesting', LIMITS);
    createCgroup(plan);
    const inner = plan.folders.map((directory) => join(directory, 'outer', 'inner'));
    for (const directory of inner) mkdirSync(directory, { recursive: true });
    const pid = Number(run({ ...plan, folders: inner }, '(setsid sleep 100 >/dev/null 2>&1 & echo $!)').stdout);
    const [file, frozen] = plan.version === 1 ? ['freezer.state', 'FROZEN'] : ['cgroup.freeze', '1'];
    writeFileSync(join(inner[0] ?? '', file), frozen);
    expect(isAlive(pid)).toBe(true);
    await eventually(async () => {
      await endCgroup(plan, clock);
      expect([isAlive(pid), ...plan.folders.filter((directory) => existsSync(directory))]).toEqual([false]);
    });
  });

  /** Prepares the cgroups in a new mount namespace, after a script. @returns the problem, or the process's cgroup */
  function prepareAfter(script: string): string {
    const module = new URL('../../dist/cgroups/cgroup-hierarchy.js', import.meta.url).href;
    const code = `import(process.argv[1]).then((cgroups) => cgroups.prepareCgroups({ parent: '${TEST_GROUP}' }))
      .then(() => console.log(fs.readFileSync('/proc/self/cgroup', 'utf8')), (error) => console.log(error.message))`;
    const args = ['--mount', '/bin/sh', '-ec', script, 'sh', process.execPath, '-e', code, module];
    const { stdout, stderr } = spawnSync('unshare', args, { encoding: 'utf8' });
    return (stdout + stderr).trim();
  }

  testWithMounts('name a read-only mount as the cause', () => {
    const mount = findCgroupVersion() === 1 ? '/sys/fs/cgroup/freezer' : '/sys/fs/cgroup';
    expect(prepareAfter(`mount -o remount,bind,ro ${mount}; exec "$@"`)).toContain('is mounted read-only');
  });

  testWithVersion2.each([
    ['new', 'true'],
    ['left by an earlier release', 'echo +cpu >/sys/fs/cgroup/cgroup.subtree_control'],
  ])('can be used in a container with its own cgroup namespace: %s', async (_name, before) => {
    const plan = cgroupPlan(prepareCgroups({ parent: TEST_GROUP }), 'container', { ...LIMITS, memoryMb: 512 });
    createCgroup(plan);
    const inside = `umount /sys/fs/cgroup; mount -t cgroup2 none /sys/fs/cgroup; ${before}; "$@"`;
    const enter = `echo 0 >${joinFiles(plan)[0]}; exec unshare --cgroup /bin/sh -ec '${inside}' sh "$@"`;
    const outcome = prepareAfter(enter);
    await endCgroup(plan, clock);
    expect(outcome).toBe('0::/init');
  });

  testWithCores('give a process the cores that it has reserved, and all others the rest', async () => {
    const cgroups = new TaskCgroups({ parent: TEST_GROUP }, { logger: new RecordingLogger() });
    const [first = 0, ...others] = cgroups.cores;
    const coresOf = (plan: CgroupPlan): string =>
      run(plan, 'grep Cpus_allowed_list /proc/self/status')
        .stdout.replace(/^.*:\s*/, '')
        .trim();
    const [shared, own] = [[], [first]].map((cores) => cgroups.planFor(startOf(cores)) as CgroupPlan) as [
      CgroupPlan,
      CgroupPlan,
    ];
    createCgroup(own);
    expect(coresOf(own)).toBe(`${first}`);
    await endCgroup(own, clock);
    createCgroup(shared);
    expect(coresOf(shared)).toBe(coresText(cgroups.cores));
    cgroups.share(others);
    expect(coresOf(shared)).toBe(coresText(others));
    cgroups.share(cgroups.cores);
    expect(coresOf(shared)).toBe(coresText(cgroups.cores));
    await endCgroup(shared, clock);
  });
});
