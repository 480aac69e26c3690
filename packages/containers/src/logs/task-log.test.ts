import { beforeEach, describe, expect, test } from '@jest/globals';
import { RotatingFile } from '@steppe/client/internal';
import { createTempDirectory, SeededRandom } from '@steppe/testing';
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { FrameDecoder, logEntry, type LogEntry } from './log-decoder.js';
import { TaskLog } from './task-log.js';

let directory = '';
beforeEach(() => {
  directory = createTempDirectory();
});

const open = (maxBytes = 1_000) => new RotatingFile({ folder: directory, name: 'main.stdout', maxFiles: 9, maxBytes });
const written = () =>
  readdirSync(directory)
    .toSorted()
    .map((name) => readFileSync(join(directory, name), 'utf8'))
    .join('');
const entry = (text: string, second: number): LogEntry => ({
  stream: 'stdout',
  time: `2026-12-18T05:00:${`${second}`.padStart(2, '0')}Z`,
  data: Buffer.from(text),
});

describe('output after an interruption', () => {
  test('contains every line once, wherever the interruption was and whenever the position was saved', () => {
    const random = new SeededRandom(7);
    // Several lines a second, as from an engine that knows no smaller unit.
    const lines = Array.from({ length: 40 }, (_, i) => entry(`line ${i}\n`, Math.floor(i / 6)));
    const whole = lines.map(({ data }) => data.toString()).join('');
    for (let round = 0; round < 60; round += 1) {
      const saved = Math.floor(random.next() * 30);
      const killed = saved + Math.floor(random.next() * (lines.length - saved));
      const first = new TaskLog(open(50));
      for (const line of lines.slice(0, saved)) first.add(line);
      const { position } = first;
      for (const line of lines.slice(saved, killed)) first.add(line);
      first.close();
      const second = new TaskLog(open(50), position);
      // The engine repeats everything since the second of the position.
      const since = position.time === '' ? lines : lines.filter(({ time }) => time >= position.time);
      for (const line of since) second.add(line);
      second.close();
      expect([saved, killed, written()]).toEqual([saved, killed, whole]);
      for (const name of readdirSync(directory)) rmSync(join(directory, name));
    }
  });

  test('is complete when the connection breaks off twice', () => {
    const lines = [entry('a\n', 1), entry('b\n', 1), entry('c\n', 2), entry('d\n', 3)];
    const log = new TaskLog(open());
    for (const line of lines.slice(0, 2)) log.add(line);
    log.rewind();
    for (const line of lines.slice(0, 1)) log.add(line);
    log.rewind();
    for (const line of lines) log.add(line);
    expect(written()).toBe('a\nb\nc\nd\n');
  });

  test('lacks nothing that the engine has kept of the lines of one second', () => {
    const lines = Array.from({ length: 12 }, (_, i) => entry(`${i}\n`, i < 10 ? 1 : 2));
    for (let dropped = 0; dropped < lines.length; dropped += 1) {
      const first = new TaskLog(open());
      for (const line of lines.slice(0, 5)) first.add(line);
      const second = new TaskLog(open(), first.position);
      for (const line of lines.slice(dropped)) second.add(line);
      const kept = lines.filter((_, i) => i < 5 || i >= dropped);
      expect([dropped, written()]).toEqual([dropped, kept.map(({ data }) => data.toString()).join('')]);
      for (const name of readdirSync(directory)) rmSync(join(directory, name));
    }
  });

  test('without times is recognised by its length', () => {
    const log = new TaskLog(open());
    const piece = (text: string) => ({ time: '', data: Buffer.from(text) });
    for (const text of ['one ', 'two']) log.add(piece(text));
    const { position } = log;
    log.add(piece(' three'));
    const next = new TaskLog(open(), position);
    for (const text of ['one two th', 'ree four']) next.add(piece(text));
    expect(written()).toBe('one two three four');
  });

  test('begins after the output of earlier containers', () => {
    const earlier = new TaskLog(open());
    earlier.add(entry('earlier\n', 1));
    const { position } = new TaskLog(open());
    const log = new TaskLog(open(), position);
    log.add(entry('new\n', 2));
    expect(written()).toBe('earlier\nnew\n');
  });
});

test('frames may be cut anywhere, even in a header or a character', () => {
  const frame = (stream: number, text: string): Buffer => {
    const data = Buffer.from(`2026-12-18T05:00:00.123456789Z ${text}`);
    const header = Buffer.from([stream, 0, 0, 0, 0, 0, 0, 0]);
    header.writeUInt32BE(data.length, 4);
    return Buffer.concat([header, data]);
  };
  const bytes = Buffer.concat([frame(1, 'grüße\n'), frame(2, ''), frame(2, 'no line end')]);
  for (let size = 1; size < 20; size += 1) {
    const decoder = new FrameDecoder();
    const entries: LogEntry[] = [];
    for (let at = 0; at < bytes.length; at += size) {
      entries.push(...decoder.add(bytes.subarray(at, at + size)).map(logEntry));
    }
    expect(entries.map(({ stream, data }) => [stream, data.toString()])).toEqual([
      ['stdout', 'grüße\n'],
      ['stderr', ''],
      ['stderr', 'no line end'],
    ]);
  }
});
