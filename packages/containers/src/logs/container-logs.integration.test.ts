import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { recordsDirectory } from '@steppe/client/files';
import { eventually } from '@steppe/testing';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DriverUnderTest } from '../testing/driver-under-test.js';

let subject: DriverUnderTest;
beforeEach(async () => {
  subject = await new DriverUnderTest().configure('docker');
});
afterEach(() => subject.close());

const outputFile = (): string => join(subject.task().logFolder, 'main.stdout.0');
const positionsFile = (): string => join(recordsDirectory(subject.task().taskFolder), 'docker-logs.json');
const output = (): string => readFileSync(outputFile(), 'utf8');
const timeOf = (second: number): string => `2026-12-18T05:00:${`${second}`.padStart(2, '0')}.123456789Z`;
const print = (...seconds: readonly number[]): void => {
  for (const second of seconds) subject.engine.print('container1', 'stdout', `line ${second}\n`, timeOf(second));
};
const lines = (...seconds: readonly number[]): string => seconds.map((second) => `line ${second}\n`).join('');
const rotate = (entries: number): unknown => subject.engine.containers.get('container1')?.output.splice(0, entries);
const position = (time: string, count: number, size: number) => ({ time, count, file: { number: 0, size } });
const savePositions = (stdout: object): void =>
  writeFileSync(positionsFile(), JSON.stringify({ containerId: 'container1', stdout, stderr: position('', 0, 0) }));

/** Lets a new driver copy the rest of the output. */
async function resume(config: object): Promise<void> {
  subject.engine.end('container1', 0);
  await subject.configure('docker');
  await (await subject.driver.recover({ containerId: 'container1' }, subject.task(config)))?.exit;
}

const CASES = [false, true].flatMap((tty) => [0, 2, 3, 4].map((dropped) => [tty, dropped] as const));

test.each(CASES)('a killed agent resumes exactly (tty: %s, rotated lines: %d)', async (tty, dropped) => {
  const started = await subject.start({ tty });
  for (const second of [1, 2, 3]) {
    print(second);
    await eventually(() => expect(output()).toContain(lines(second)));
  }
  // A killed agent saves nothing more.
  const saved = readFileSync(positionsFile());
  await started.detach();
  writeFileSync(positionsFile(), saved);
  print(4, 5, 6);
  rotate(dropped);
  await resume({ tty });
  expect(output()).toBe(dropped < 4 ? lines(1, 2, 3, 4, 5, 6) : lines(1, 2, 3, 5, 6));
  expect(subject.logger.messages('warn')).toHaveLength(dropped < 3 ? 0 : 1);
});

test.each([0, 2, 3])('a terminal of an earlier release resumes exactly (rotated lines: %d)', async (dropped) => {
  await (await subject.start({ tty: true })).detach();
  const stamped = [1, 2, 3].map((second) => `${timeOf(second)} ${lines(second)}`).join('');
  writeFileSync(outputFile(), stamped);
  savePositions(position('', 38, 38));
  print(1, 2, 3, 4, 5);
  rotate(dropped);
  await resume({ tty: true });
  expect(output()).toBe(stamped + lines(4, 5));
});

test.each([0, 3])(
  'the late position of an earlier release skips no new output (rotated lines: %d)',
  async (dropped) => {
    await (await subject.start()).detach();
    writeFileSync(outputFile(), lines(1, 2, 3));
    savePositions(position(timeOf(1), 1, lines(1).length));
    print(1, 2, 3, 4, 5);
    rotate(dropped);
    await resume({});
    expect(output()).toBe(lines(1, 2, 3, 4, 5));
  },
);

test('lines that Docker sends again after a rotation are written once', async () => {
  await subject.clock.advance(Math.max(0, Date.UTC(2_027, 0) - subject.clock.now()));
  await subject.start();
  await eventually(() => expect(subject.engine.containers.get('container1')?.following).toHaveLength(1));
  print(1, 2, 2, 3, 4, 2, 3, 4, 5);
  await eventually(() => expect(output()).toBe(lines(1, 2, 3, 4, 5)));
});

test('a follower that falls behind is replaced by a read of all files', async () => {
  await subject.clock.advance(Math.max(0, Date.UTC(2_027, 0) - subject.clock.now()));
  await subject.start({ logging: [{ type: 'json-file', config: [{ 'max-size': '2m' }] }] });
  await eventually(() => expect(subject.engine.containers.get('container1')?.following).toHaveLength(1));
  const burst = Array.from({ length: 30 }, (_, i) => `${i}`.padEnd(10_000, '.') + '\n');
  for (const [i, line] of burst.entries()) subject.engine.print('container1', 'stdout', line, timeOf(i));
  const follows = () =>
    subject.requests('GET /containers/container1/logs').map(({ call }) => call.includes('follow=1'));
  await eventually(() => expect(follows()).toEqual([true, false, true]));
  expect(output()).toBe(burst.join(''));
});

test('the engine keeps two files of 25 MB by default', async () => {
  await subject.start();
  expect(JSON.stringify(subject.engine.calls)).toContain('"Config":{"max-file":"2","max-size":"25m"}');
});

test('the rest of a long line is asked for by the time of its beginning', async () => {
  const started = await subject.start();
  subject.engine.print('container1', 'stderr', 'the first part', timeOf(10));
  print(30);
  await eventually(() => expect(output()).toBe(lines(30)));
  await started.detach();
  await resume({});
  expect(subject.requests('GET /containers/container1/logs').at(-1)?.call).toContain(
    `since=${Date.UTC(2026, 11, 18, 5, 0, 9) / 1_000}&`,
  );
});

test.each([
  [0, 'runs'],
  [3, 'runs'],
  [3, 'has ended'],
])('a log that Podman empties while it is followed is reported (lines: %d, the task %s)', async (dropped, state) => {
  subject.engine.isPodman = true;
  const started = await subject.start({ logging: [{ type: 'json-file', config: [{ 'max-size': '1k' }] }] });
  await eventually(() => expect(subject.engine.containers.get('container1')?.following).toHaveLength(1));
  print(1, 2, 3);
  rotate(dropped);
  print(5);
  await eventually(() => expect(output()).toBe(lines(1, 2, 3, 5)));
  const events = dropped === 0 ? [] : [expect.stringContaining('Output may be missing')];
  if (state === 'runs') {
    await subject.clock.advance(60_000);
    await eventually(() => expect(subject.events).toEqual(events));
  }
  subject.engine.end('container1', 0);
  await started.exit;
  expect(subject.events).toEqual(events);
});
