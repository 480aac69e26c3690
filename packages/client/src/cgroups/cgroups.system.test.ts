import { afterAll, afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { coresText } from '@steppe/domain';
import { SystemClock } from '@steppe/runtime';
import { RecordingLogger, skipUnless } from '@steppe/testing';
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { rmdir } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { cgroupVersion, prepareCgroups } from './cgroup-hierarchy.js';
import type { TaskStart } from '../drivers/task-driver.js';
import type { CgroupPlan, TaskLimits } from './cgroup-plan.js';
import { cgroupPlan } from './cgroup-plan.js';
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
  root = mkdtempSync(join(tmpdir(), 'steppe-cgroups-'));
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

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
    expect(cgroupVersion(root)).toBeUndefined();
    for (const directory of ['memory', 'unified']) mkdirSync(join(root, directory));
    expect(cgroupVersion(root)).toBe(1);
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
const testWithCores = skipUnless(test, realCores.length > 1, 'needs root and the cpuset controller with two cores');

describe('real cgroups', () => {
  const clock = new SystemClock();
  const directories = ['cpu', 'memory', 'freezer', 'cpuset'].flatMap((name) => [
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
