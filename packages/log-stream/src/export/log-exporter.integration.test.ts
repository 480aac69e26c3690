import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { createTempDirectory, SimClock } from '@steppe/testing';
import { existsSync } from 'node:fs';
import { chmod, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { MemorySink } from '../testing/memory-sink.js';
import { JournalSource } from './journal-source.js';
import { LogExporterImpl } from './log-exporter.js';
import { LogFileSource } from './log-file-source.js';
import type { LogSourceRequest } from './log-source.js';
import { exportLogFile, writeExport } from './write-export.js';

const REQUEST: LogSourceRequest = { serviceName: 'nomad', sinceNanoseconds: 72n * 3_600_000_000_000n, follow: false };

let directory: string;
let path: string;
let abort: AbortController;

beforeEach(() => {
  directory = createTempDirectory();
  path = join(directory, 'nomad.log');
  abort = new AbortController();
});

afterEach(() => {
  abort.abort();
});

const exportLog = async (plain = false): Promise<MemorySink> => {
  const sink = new MemorySink();
  await exportLogFile(path, sink, { plain, signal: abort.signal, clock: new SimClock() });
  return sink;
};

describe('exporting the log file', () => {
  test('sends 11 bytes as one frame', async () => {
    await writeFile(path, 'hello world');
    expect((await exportLog()).text).toBe('{"Data":"aGVsbG8gd29ybGQ=","Offset":11}');
  });

  test.each([
    [3_000, [512, 1_536, 2_560], 952],
    [1_024, [512], 1_024],
    [512, [512], 512],
    [513, [512], 513],
    [1_025, [512, 1_536], 1],
  ])('sends %d bytes in frames with the offsets %j', async (size, offsets, last) => {
    const content = Buffer.from(Array.from({ length: size }, (_, i) => i % 256));
    await writeFile(path, content);
    const { frames } = await exportLog();
    expect(frames.map((frame) => frame.offset)).toEqual(offsets);
    expect(frames.at(-1)?.data).toHaveLength(last);
    expect(Buffer.concat(frames.map((frame) => frame.data)).equals(content)).toBe(true);
    expect(frames.every((frame) => frame.fileEvent === '')).toBe(true);
  });

  test('sends a million bytes in 977 frames, the last of 576 bytes', async () => {
    await writeFile(path, Buffer.alloc(1_000_000, 'x'));
    const { frames } = await exportLog();
    expect(frames).toHaveLength(977);
    expect(frames.at(-1)?.data).toHaveLength(576);
    expect(frames.map((frame) => frame.offset)).toEqual(frames.map((_, i) => 512 + i * 1_024));
  });

  test('sends an empty body for an empty file or a directory', async () => {
    await writeFile(path, '');
    expect((await exportLog()).writes).toHaveLength(0);
    path = directory;
    expect((await exportLog()).writes).toHaveLength(0);
  });

  test('sends the file unchanged if plain', async () => {
    const content = Buffer.from(Array.from({ length: 200_000 }, (_, i) => (i * 7) % 256));
    await writeFile(path, content);
    expect(Buffer.concat((await exportLog(true)).writes).equals(content)).toBe(true);
  });

  test('waits for a slow reader', async () => {
    await writeFile(path, Buffer.alloc(5_000, 'x'));
    const sink = new MemorySink(1);
    const done = exportLogFile(path, sink, { plain: false, signal: abort.signal, clock: new SimClock() });
    const released = setInterval(() => sink.release(1), 1);
    await done;
    clearInterval(released);
    expect(sink.payload).toBe('x'.repeat(5_000));
  });

  test('ends when a slow reader disconnects', async () => {
    await writeFile(path, Buffer.alloc(5_000, 'x'));
    const clock = new SimClock();
    const left = new Promise<void>((resolve) => {
      const sink = new MemorySink(1);
      sink.onDrain = () => setImmediate(() => (abort.abort(), resolve()));
      void exportLogFile(path, sink, { plain: false, signal: abort.signal, clock }).then(resolve);
    });
    await left;
    await new Promise(setImmediate);
    expect(clock.pending).toBe(0);
  });
});

describe('exporting a followed log', () => {
  test('flushes partial frames on a timer and sends heartbeats in between', async () => {
    const clock = new SimClock();
    const sink = new MemorySink();
    async function* pieces(): AsyncGenerator<Uint8Array> {
      yield Buffer.from('first\n');
      await new Promise<void>((resolve) => clock.setTimer(1_500, resolve));
      yield Buffer.from('second\n');
    }
    const done = writeExport(pieces(), sink, { plain: false, signal: abort.signal, clock });
    await clock.advance(2_000);
    await done;
    expect(sink.text).toBe(
      `{"Data":"${Buffer.from('first\n').toString('base64')}","Offset":6}{}{"Data":"${Buffer.from('second\n').toString('base64')}","Offset":13}`,
    );
    expect(clock.pending).toBe(0);
  });
});

describe('LogExporter', () => {
  const exporter = (currentPath: string | undefined, platform: NodeJS.Platform = 'linux'): LogExporterImpl =>
    new LogExporterImpl({
      clock: new SimClock(),
      sources: [
        new LogFileSource({ currentPath: () => currentPath }),
        new JournalSource({ platform, env: { PATH: `${directory}:/usr/bin:/bin` } }),
      ],
    });

  /** Installs a script as `journalctl` in the `PATH` of the test. */
  const installJournalctl = async (script: string): Promise<void> => {
    await writeFile(join(directory, 'journalctl'), `#!/bin/sh\n${script}\n`);
    await chmod(join(directory, 'journalctl'), 0o755);
  };

  const run = async (request: Partial<LogSourceRequest> = {}): Promise<MemorySink> => {
    const sink = new MemorySink();
    const opened = await exporter(undefined).open('service_name', { ...REQUEST, ...request }, { signal: abort.signal });
    await opened.run(sink, { plain: true, signal: abort.signal });
    return sink;
  };

  test('fails without a log file', async () => {
    await expect(exporter(undefined).open('on_disk', REQUEST, { signal: abort.signal })).rejects.toMatchObject({
      code: 'LOG_FILE_UNDEFINED',
      message: 'No nomad log file defined',
    });
  });

  test('exports the current log file', async () => {
    await writeFile(path, 'hello world');
    const sink = new MemorySink();
    const opened = await exporter(path).open('on_disk', REQUEST, { signal: abort.signal });
    await opened.run(sink, { plain: false, signal: abort.signal });
    expect(sink.text).toBe('{"Data":"aGVsbG8gd29ybGQ=","Offset":11}');
  });

  test('fails before the first byte if the log file is missing', async () => {
    await expect(exporter(path).open('on_disk', REQUEST, { signal: abort.signal })).rejects.toMatchObject({
      code: 'LOG_FILE_UNREADABLE',
      message: `open ${path}: no such file or directory`,
    });
  });

  test('rejects an unknown source', async () => {
    await expect(exporter(path).open('syslog', REQUEST, { signal: abort.signal })).rejects.toMatchObject({
      code: 'LOG_SOURCE_UNKNOWN',
    });
  });

  test('rejects two sources with the same name', () => {
    const source = new LogFileSource({ currentPath: () => undefined });
    const deps = { clock: new SimClock(), sources: [source, source] };
    expect(() => new LogExporterImpl(deps)).toThrow('share the key "on_disk"');
  });

  test('exports the journal only on Linux and only for an accepted unit name', async () => {
    const options = { signal: abort.signal };
    await expect(exporter(path, 'darwin').open('service_name', REQUEST, options)).rejects.toMatchObject({
      code: 'JOURNALD_UNSUPPORTED',
      message: 'journald log monitoring only available on linux',
    });
    const foreign = { ...REQUEST, serviceName: 'docker' };
    await expect(exporter(path).open('service_name', foreign, options)).rejects.toMatchObject({
      code: 'SERVICE_NAME_INVALID',
    });
  });

  test('fails before the first byte without journalctl', async () => {
    const source = new JournalSource({ platform: 'linux', env: { PATH: directory } });
    await expect(source.open(REQUEST, { signal: abort.signal })).rejects.toMatchObject({
      code: 'JOURNALCTL_UNAVAILABLE',
      message: 'exec: "journalctl": executable file not found in $PATH',
    });
  });

  test('passes separate arguments to journalctl and sends its error output last', async () => {
    await installJournalctl('echo "oops" >&2; for arg in "$@"; do echo "[$arg]"; done');
    expect((await run({ serviceName: '-nomad' })).text).toBe('[-xu]\n[-nomad]\n[--since]\n[72h0m0s ago]\noops\n');
    expect((await run({ follow: true })).text).toBe('[-xu]\n[nomad]\n[--since]\n[72h0m0s ago]\n[-f]\noops\n');
  });

  test('ends journalctl when the reader disconnects', async () => {
    await installJournalctl('echo $$; exec sleep 1000');
    const sink = new MemorySink();
    const pid = new Promise<number>((resolve) => {
      const write = sink.write.bind(sink);
      sink.write = (bytes) => {
        resolve(Number(Buffer.from(bytes).toString()));
        return write(bytes);
      };
    });
    const clock = new SimClock();
    const source = new JournalSource({ platform: 'linux', env: { PATH: `${directory}:/usr/bin:/bin` } });
    const opened = await new LogExporterImpl({ clock, sources: [source] }).open(
      'service_name',
      { ...REQUEST, follow: true },
      { signal: abort.signal },
    );
    const done = opened.run(sink, { plain: true, signal: abort.signal });
    const ticking = setInterval(() => void clock.advance(200), 5);
    const child = await pid;
    clearInterval(ticking);
    expect(existsSync(`/proc/${child}`)).toBe(true);
    abort.abort();
    await done;
    expect(existsSync(`/proc/${child}`)).toBe(false);
    expect(clock.pending).toBe(0);
  });
});
