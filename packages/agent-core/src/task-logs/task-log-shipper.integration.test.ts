import { afterEach, beforeEach, expect, test } from '@jest/globals';
import type { AllocHookContext, TaskHookContext } from '@steppe/client';
import { RotatingFile } from '@steppe/client/internal';
import type { TaskLogGap, TaskLogLine, TaskLogSink } from '@steppe/extension';
import { noMetrics } from '@steppe/runtime';
import { createTempDirectory, eventually, RecordingLogger, SeededRandom, SimClock } from '@steppe/testing';
import { randomUUID } from 'node:crypto';
import { mkdirSync, readdirSync, rmSync, symlinkSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { TaskLogShipper } from './task-log-shipper.js';

const MIB = 1_048_576;

class Sink implements TaskLogSink {
  readonly name: string;
  readonly lines: TaskLogLine[] = [];
  readonly gaps: TaskLogGap[] = [];
  mode: 'up' | 'down' | 'hanging';
  calls = 0;

  constructor(name = 'sink', mode: Sink['mode'] = 'up') {
    this.name = name;
    this.mode = mode;
  }

  get texts(): readonly string[] {
    return this.lines.map(({ text }) => text);
  }

  async write(lines: readonly TaskLogLine[]): Promise<void> {
    this.calls += 1;
    if (this.mode === 'down') throw new Error(`refused ${(lines as TaskLogLine[]).splice(0).length} lines`);
    if (this.mode === 'hanging') await new Promise(() => undefined);
    this.lines.push(...lines);
  }

  handleGap(gap: TaskLogGap): void {
    this.gaps.push(gap);
  }
}

/** An allocation with the task `main`, whose log has two files of 1 MiB. */
class Allocation {
  readonly id = randomUUID();
  readonly logs = join(directory, this.id, 'alloc', 'logs');
  state = 'running';
  beforeStart = async (): Promise<void> => undefined;

  attach(shipper: TaskLogShipper, { isRestored = false } = {}): this {
    const allocation = { namespace: 'shop', jobId: 'web', taskGroup: 'front' };
    const context = { id: this.id, isRestored, current: () => ({ allocation }) };
    const task = { name: 'main', state: () => this, task: () => ({ logConfig: { maxFiles: 2, maxFileSizeMb: 1 } }) };
    const hook = shipper.attach(context as AllocHookContext)?.forTask?.(task as unknown as TaskHookContext);
    this.beforeStart = async () => hook?.setUp?.({ signal: new AbortController().signal });
    return this;
  }

  write(text: string, stream = 'stdout'): this {
    const file = new RotatingFile({ folder: this.logs, name: `main.${stream}`, maxFiles: 2, maxBytes: MIB });
    file.write(Buffer.from(text));
    file.close();
    return this;
  }

  async collect(shipper: TaskLogShipper): Promise<void> {
    await shipper.beforeRemoval(this.id);
    rmSync(join(directory, this.id), { recursive: true });
  }
}

let directory: string;
let clock: SimClock;
let logger: RecordingLogger;
let counters: Record<string, number>;
let shippers: TaskLogShipper[];

beforeEach(() => {
  directory = createTempDirectory();
  clock = new SimClock();
  logger = new RecordingLogger();
  counters = {};
  shippers = [];
});
afterEach(() => Promise.all(shippers.map(close)));

async function load(sinks: readonly Sink[], { isTransient = false } = {}): Promise<TaskLogShipper> {
  const incrCounter = (name: string, value = 1, labels = {}): void => {
    const key = [name, ...Object.values(labels)].join(' ');
    counters[key] = (counters[key] ?? 0) + value;
  };
  const shipper = new TaskLogShipper(
    {
      cursorFile: isTransient ? undefined : join(directory, 'cursors.json'),
      retainedDirectory: join(directory, 'retained'),
      rootOf: (id) => join(directory, id),
    },
    { sinks, clock, logger, random: new SeededRandom(1), metrics: { ...noMetrics, incrCounter } },
  );
  await shipper.load();
  shippers.push(shipper);
  return shipper;
}

async function start(...sinks: readonly Sink[]): Promise<TaskLogShipper> {
  const shipper = await load(sinks);
  shipper.start();
  return shipper;
}

/** Lets time pass until the check holds. */
const until = (check: () => void, stepMs = 1_000): Promise<void> =>
  eventually(async () => {
    await clock.advance(stepMs);
    check();
  });

async function close(shipper: TaskLogShipper): Promise<void> {
  let isClosed = false;
  void shipper.close().then(() => (isClosed = true));
  await until(() => expect(isClosed).toBe(true), 100);
}

const numbered = (count: number): readonly string[] => Array.from({ length: count }, (_, i) => `${i}`.padEnd(1_023));
const joined = (lines: readonly string[]): string => lines.map((line) => `${line}\n`).join('');
const retained = (): readonly string[] => readdirSync(join(directory, 'retained'));

test('lines have their source, and arrive in order across a rotation', async () => {
  const sink = new Sink();
  const lines = ['odd', ...numbered(1_500)];
  const { id } = new Allocation()
    .attach(await start(sink))
    .write('oops\n', 'stderr')
    .write(joined(lines));
  await until(() => expect(counters).toEqual({ 'task_logs.delivered sink': lines.length + 1 }));
  expect(sink.texts.filter((text) => text !== 'oops')).toEqual(lines);
  expect(sink.lines.find(({ text }) => text === 'oops')).toEqual({
    namespace: 'shop',
    jobId: 'web',
    group: 'front',
    allocId: id,
    task: 'main',
    stream: 'stderr',
    id: `${id}/main.stderr.0:0`,
    text: 'oops',
    isPartial: false,
    readAtMs: expect.any(Number),
  });
});

test('an unfinished line is partial while its task runs, and whole when the task or its run has ended', async () => {
  const sink = new Sink();
  const allocation = new Allocation().attach(await start(sink)).write('prompt');
  await until(() => expect(sink.texts).toEqual(['prompt']));
  await allocation.write('first run').beforeStart();
  allocation.write('second run').state = 'dead';
  await until(() => expect(sink.texts).toEqual(['prompt', 'first run', 'second run']));
  expect(sink.lines.map(({ isPartial }) => isPartial)).toEqual([true, false, false]);
});

test('a sink that fails or hangs delays no other, and gets everything when it recovers', async () => {
  const [down, hanging, up] = [new Sink('down', 'down'), new Sink('hanging', 'hanging'), new Sink('up')];
  const allocation = new Allocation().attach(await start(down, hanging, up)).write('one\n');
  await until(() => expect([down.calls > 0, hanging.calls > 0, up.texts]).toEqual([true, true, ['one']]));
  expect(logger.faults.messages).toContain('task output cannot be delivered to the sink down');
  allocation.write('two\n');
  await until(() => expect(up.texts).toEqual(['one', 'two']));
  down.mode = hanging.mode = 'up';
  await until(() => expect([down.texts, hanging.texts]).toEqual([up.texts, up.texts]), 10_000);
  expect(counters['task_logs.failures hanging']).toBeGreaterThan(0);
  expect(logger.faults.messages).toEqual([]);
});

test('a busy stream does not starve another, and batches are bounded', async () => {
  const sink = new Sink();
  const shipper = await load([sink]);
  new Allocation().attach(shipper).write('\n'.repeat(20_000));
  new Allocation().attach(shipper).write('quiet\n');
  shipper.start();
  await until(() => expect(sink.lines).toHaveLength(20_001));
  expect(sink.texts.indexOf('quiet')).toBe(4_096);
});

test('after a stop, delivery resumes at the next line; a new sink begins with what is left', async () => {
  const [first, second, late] = [new Sink(), new Sink(), new Sink('late')];
  const before = await start(first);
  const allocation = new Allocation().attach(before);
  for (const mebibytes of [1, 2, 3]) {
    allocation.write(joined(numbered(1_024)));
    await until(() => expect(first.lines).toHaveLength(mebibytes * 1_024));
  }
  await close(before);
  allocation.write('while down\n').attach(await start(second, late), { isRestored: true });
  await until(() => expect([second.texts, late.lines.length]).toEqual([['while down'], 1_025]));
  expect([...first.gaps, ...second.gaps, ...late.gaps]).toEqual([]);
});

test.each([
  ['one sparse file', 1, 16 * MIB],
  ['sparse files of the permitted size', 16, MIB],
  ['small sparse files', 512, MIB / 128],
])('of %s, a sink gets what the logs block keeps, and a gap, also after a restart', async (_, count, size) => {
  const sink = new Sink();
  const before = await start(new Sink());
  const allocation = new Allocation().attach(before).write('');
  await close(before);
  for (let number = 0; number < count; number += 1) {
    writeFileSync(join(allocation.logs, `main.stdout.${number}`), '');
    truncateSync(join(allocation.logs, `main.stdout.${number}`), size);
  }
  writeFileSync(join(allocation.logs, `main.stdout.${count}`), '\nlast\n');
  await start(sink);
  await until(() => expect(sink.texts.at(-1) === 'last').toBe(true));
  const shipped = sink.texts.slice(0, -1).join('').length;
  expect(shipped).toBeLessThanOrEqual(2.25 * MIB);
  expect(sink.gaps).toMatchObject([{ reason: 'rotation', bytes: count * size - shipped }]);
});

test('rotation is reported with the exact number of lost bytes', async () => {
  const sink = new Sink();
  const allocation = new Allocation().attach(await start(sink)).write(joined(numbered(10)));
  await until(() => expect(counters['task_logs.delivered sink']).toBe(10));
  allocation.write(joined(numbered(4_000)));
  await until(() => expect(sink.texts.at(-1)).toBe(numbered(4_000).at(-1)));
  const bytes = (4_010 - sink.lines.length) * 1_024;
  expect(sink.gaps).toEqual([expect.objectContaining({ allocId: allocation.id, reason: 'rotation', bytes })]);
  expect(counters['task_logs.lost_bytes sink rotation']).toBe(2 * MIB - 10 * 1_024);
  expect(logger.lines).toMatchObject([{ message: 'task log sink has missed output', fields: { bytes } }]);
});

test('output outlives its allocation and a killed agent, until every sink has it', async () => {
  const killed = await load([new Sink('a'), new Sink('b')]);
  await new Allocation().attach(killed).write('one\nlast').collect(killed);
  const [a, b] = [new Sink('a'), new Sink('b', 'down')];
  await start(a, b);
  await until(() => expect(a.texts).toEqual(['one', 'last']));
  expect(retained()).toHaveLength(1);
  b.mode = 'up';
  await until(() => expect([b.texts, retained()]).toEqual([['one', 'last'], []]), 10_000);
  expect(logger.lines.filter(({ message }) => message !== 'task log sink failed')).toEqual([]);
});

test('beyond 256 MiB of retained output, the oldest is dropped and reported', async () => {
  const sink = new Sink();
  const shipper = await load([sink]);
  const all = [new Allocation(), new Allocation(), new Allocation()] as const;
  for (const [i, allocation] of all.entries()) {
    allocation.attach(shipper).write('line\n');
    truncateSync(join(allocation.logs, 'main.stdout.0'), [200 * MIB, 100 * MIB, 300 * MIB][i]);
    await allocation.collect(shipper);
  }
  expect(retained()).toEqual([all[1].id]);
  expect(counters).toEqual({ 'task_logs.lost_bytes sink collection': 500 * MIB });
  sink.mode = 'down';
  shipper.start();
  await until(() => expect(sink.gaps.map(({ allocId }) => allocId)).toEqual([all[0].id, all[2].id]));
});

test('a truncation is reported, and the lines after it get new ids', async () => {
  const sink = new Sink();
  const allocation = new Allocation().attach(await start(sink)).write('same\nsame\n');
  await until(() => expect(sink.lines).toHaveLength(2));
  truncateSync(join(allocation.logs, 'main.stdout.0'));
  allocation.write('same\n');
  await until(() => expect(sink.lines).toHaveLength(3));
  allocation.write('same\n');
  await until(() => expect(new Set(sink.lines.map(({ id }) => id)).size).toBe(4));
  expect(sink.gaps).toMatchObject([{ reason: 'rotation', bytes: 0 }]);
});

test('a transient node reports what it cannot deliver before it stops', async () => {
  const [up, down] = [new Sink('up'), new Sink('down', 'down')];
  const shipper = await load([up, down], { isTransient: true });
  shipper.start();
  new Allocation().attach(shipper).write('goodbye').state = 'dead';
  await shipper.close();
  expect(up.texts).toEqual(['goodbye']);
  expect(counters).toEqual({ 'task_logs.delivered up': 1, 'task_logs.lost_bytes down collection': 7 });
});

test('a stop does not wait for the delay of a sink that has recovered', async () => {
  const sink = new Sink('sink', 'down');
  const shipper = await load([sink]);
  new Allocation().attach(shipper).write('line\n');
  shipper.start();
  await eventually(() => expect(counters).toEqual({ 'task_logs.failures sink': 1 }));
  sink.mode = 'up';
  await shipper.close();
  expect(sink.texts).toEqual(['line']);
});

test('links and directories with the names of logs are not read, and replaced logs are read again', async () => {
  const sink = new Sink();
  const allocation = new Allocation().attach(await start(sink));
  mkdirSync(join(allocation.logs, 'main.stdout.1'), { recursive: true });
  writeFileSync(join(directory, 'outside'), 'private\n');
  symlinkSync(join(directory, 'outside'), join(allocation.logs, 'main.stdout.0'));
  allocation.write('own\n');
  await until(() => expect(counters['task_logs.delivered sink']).toBe(1));
  rmSync(allocation.logs, { recursive: true });
  allocation.write('anew\n');
  await until(() => expect(sink.texts).toEqual(['own', 'anew']));
});

test('a damaged cursor file is reported, and lines are repeated', async () => {
  writeFileSync(join(directory, 'cursors.json'), '{"format":1,"sinks":[],"allocations":[{"allocId":"../x"}]}');
  const sink = new Sink();
  new Allocation().write('again\n').attach(await start(sink), { isRestored: true });
  await until(() => expect(sink.texts).toEqual(['again']));
  expect(logger.lines).toMatchObject([
    { level: 'error', message: expect.stringContaining('failed to read the cursors') },
  ]);
});
