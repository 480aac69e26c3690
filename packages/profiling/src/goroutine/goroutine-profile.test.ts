import { afterEach, describe, expect, jest, test } from '@jest/globals';
import { Deferred, Lifecycle, silentLogger } from '@steppe/runtime';
import { Duty } from '@steppe/runtime/internal';
import { eventually, SimClock } from '@steppe/testing';
import { Worker } from 'node:worker_threads';
import { SourcePositions } from '../stack/source-positions.js';
import { decodeProfile, totalOf } from '../testing/decode-profile.js';
import { keepBusy, newTestProfiler } from '../testing/test-profiler.js';
import { TaskRegistryImpl } from './task-registry.js';

const cleanups: (() => unknown)[] = [];

afterEach(async () => {
  for (const cleanup of cleanups.splice(0)) await cleanup();
});

const dump = async (): Promise<string> =>
  Buffer.from((await newTestProfiler().profiler.lookup('goroutine', { debug: 2 })).bytes).toString();

describe('goroutine profile', () => {
  test('the binary format includes threads, tasks and resources', async () => {
    const { profiler, tasks } = newTestProfiler();
    cleanups.push(keepBusy());
    const task = tasks.register('gossip.probe', { state: 'waiting' });
    const result = await profiler.lookup('goroutine');
    expect(result).toMatchObject({ contentKind: 'binary', filename: 'goroutine' });
    const profile = decodeProfile(result.bytes);
    expect(profile.sampleTypes).toEqual(['goroutine/count']);
    expect([profile.periodType, profile.period]).toEqual(['goroutine/count', 1]);
    const kinds = new Set(profile.samples.map(({ labels }) => labels['kind']));
    expect(kinds).toEqual(new Set(['libuv', 'task', 'thread']));
    const probe = profile.samples.find(({ functions }) => functions[0] === 'gossip.probe');
    expect(probe?.labels).toMatchObject({ state: 'waiting', task: 'gossip.probe' });
    expect(probe?.stack[1]).toMatch(/goroutine-profile\.test\.ts:\d+$/);
    expect(profile.samples.flatMap(({ functions }) => functions)).toContain('libuv.Timeout');
    task.end();
  });

  test('shows what a busy worker does, and that another is idle', async () => {
    const programs = { busy: '(function spin() { for (;;); })()', idle: 'setInterval(() => {}, 1e6)' };
    for (const [name, code] of Object.entries(programs)) {
      const worker = new Worker(code, { eval: true, name });
      cleanups.push(() => worker.terminate());
    }
    await eventually(async () => {
      const text = await dump();
      expect(text).toMatch(/\[running\]:\nspin\(\)\n/);
      expect(text).toMatch(/\[idle\]:\nworker \d+ idle event loop/);
    });
  });

  test('lists a duty with its state and origin, and a start, each until it ends', async () => {
    const duty = new Duty({ task: 'renew leases', round: () => undefined }, { clock: new SimClock() });
    const started = new Deferred<void>();
    const part = { name: 'cache', phase: 'work', start: () => started.promise, stop: async () => {} } as const;
    const starting = new Lifecycle([part], {}, { clock: new SimClock(), logger: silentLogger }).start();
    duty.start();
    const during = await dump();
    expect(during).toMatch(/\[waiting.*\nrenew leases\(\)\n.*\n.*\n\t.*goroutine-profile\.test\.ts:/);
    expect(during).toMatch(/\[starting.*\nstart cache\(\)\n/);
    started.resolve();
    await Promise.all([duty.stop(), starting]);
    expect(await dump()).not.toMatch(/renew leases|start cache/);
  });

  test('parallel callers share one list, in which equal tasks are one entry', async () => {
    const { profiler, tasks } = newTestProfiler();
    for (let i = 0; i < 3; i += 1) tasks.register('poll');
    const list = jest.spyOn(tasks, 'list');
    const [first] = await Promise.all(Array.from({ length: 90 }, () => profiler.lookup('goroutine', { debug: 2 })));
    expect(list).toHaveBeenCalledTimes(1);
    expect(Buffer.from(first?.bytes ?? []).toString()).toContain('3 of them]:\npoll()');
  });

  test('parallel callers format their profiles in turns of their own', async () => {
    const { profiler } = newTestProfiler();
    let turn = 0;
    const count = (): void => {
      turn += 1;
      counter = setImmediate(count);
    };
    let counter = setImmediate(count);
    const lookUp = (): Promise<number> => profiler.lookup('goroutine', { debug: 2 }).then(() => turn);
    const turns = await Promise.all([lookUp(), lookUp(), lookUp()]);
    clearImmediate(counter);
    expect(new Set(turns).size).toBe(3);
  });

  test('adds up the entries above its limit, and says in each format what is not recorded', async () => {
    const { profiler, tasks } = newTestProfiler();
    for (let i = 0; i < 1_500; i += 1) tasks.register(`import ${i}`);
    const { samples } = decodeProfile((await profiler.lookup('goroutine')).bytes);
    const listed = samples.filter(({ functions }) => functions[0]?.startsWith('import ')).length;
    const other = samples.find(({ functions }) => functions[0] === '(other)');
    expect(listed).toBeLessThanOrEqual(1_000);
    expect(other?.values[0]).toBeGreaterThanOrEqual(1_500 - listed);
    expect(await dump()).toContain('\n# not recorded: the origins of timers');
  });

  test('has text formats', async () => {
    const { profiler, tasks } = newTestProfiler();
    tasks.register('broker.dequeue', { state: 'select' });
    const one = await profiler.lookup('goroutine', { debug: 1 });
    expect(one.contentKind).toBe('text');
    const text = Buffer.from(one.bytes).toString();
    expect(text).toMatch(/^goroutine profile: total [1-9]\d*\n1 @ 0x/);
    expect(text).toMatch(/\n#\t0x[0-9a-f]+\tbroker\.dequeue\+0x0\t:0\n/);
    const two = Buffer.from((await profiler.lookup('goroutine', { debug: 2 })).bytes).toString();
    expect(two).toMatch(/^goroutine 1 \[running\]:\n\S.*\(\)\n\t/);
    expect(two).toMatch(/\n\ngoroutine \d+ \[select\]:\nbroker\.dequeue\(\)\n/);
  });

  test('a negative debug value returns binary data with a text content type', async () => {
    const { profiler } = newTestProfiler();
    const result = await profiler.lookup('goroutine', { debug: -1 });
    expect(result.contentKind).toBe('text');
    expect(totalOf(decodeProfile(result.bytes), 0)).toBeGreaterThan(0);
  });

  test('aborts when the caller disconnects', async () => {
    const { profiler } = newTestProfiler();
    const signal = AbortSignal.abort(new Error('gone'));
    await expect(profiler.lookup('goroutine', { signal })).rejects.toThrow('gone');
  });
});

describe('TaskRegistry', () => {
  const newRegistry = (maxTasks?: number) => {
    const clock = new SimClock();
    const positions = new SourcePositions({ findSourceMap: () => undefined });
    const registry = new TaskRegistryImpl(maxTasks === undefined ? {} : { maxTasks }, { clock, positions });
    return { clock, registry };
  };

  test('lists running tasks, oldest first, with state, age and origin', async () => {
    const { clock, registry } = newRegistry();
    const first = registry.register('a');
    await clock.advance(1_500);
    registry.register('b', { state: 'waiting' });
    first.setState('dialing');
    const [a, b] = registry.list();
    expect(a).toMatchObject({ name: 'a', state: 'dialing', ageMs: 1_500 });
    expect(b).toMatchObject({ name: 'b', state: 'waiting', ageMs: 0 });
    expect(a?.site[0]?.file).toMatch(/goroutine-profile\.test\.ts$/);
    expect(a?.site.length).toBeLessThanOrEqual(10);
    first.end();
    first.end();
    expect(registry.list().map(({ name }) => name)).toEqual(['b']);
  });

  test('only counts tasks above its limit', () => {
    const { registry } = newRegistry(1);
    registry.register('a');
    const second = registry.register('b');
    second.setState('x');
    expect([registry.list().length, registry.overflow]).toEqual([1, 1]);
    second.end();
    second.end();
    expect(registry.overflow).toBe(0);
  });
});
