import { beforeEach, describe, expect, test } from '@jest/globals';
import { SystemClock } from '@steppe/runtime';
import { createTempDirectory } from '@steppe/testing';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { LogHubImpl } from '../hub/log-hub-impl.js';
import { SyslogSink, type SyslogOptions } from './syslog-sink.js';

describe('SyslogSink', () => {
  let directory: string;
  let failures: string[];
  beforeEach(() => {
    directory = createTempDirectory();
    failures = [];
  });

  /** Installs a script in place of `logger`, for example to record its arguments and input. */
  const program = (script: string): void =>
    writeFileSync(join(directory, 'logger'), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  const RECORDING = (path: string): string => `echo "$@" >> ${path}\nexec cat >> ${path}`;
  const open = (options: Partial<SyslogOptions> = {}): SyslogSink =>
    new SyslogSink(
      {
        facility: 'local0',
        platform: 'linux',
        env: { PATH: `${directory}:/usr/bin:/bin` },
        ...options,
      },
      { clock: new SystemClock(), onFailure: (reason) => failures.push(reason) },
    );

  test('writes each record as one line with its priority, whatever it contains', async () => {
    const path = join(directory, 'out');
    program(RECORDING(path));
    const hub = new LogHubImpl({ level: 'trace' }, { clock: new SystemClock() });
    const sink = open();
    hub.addSink(sink);
    const log = hub.logger('nomad');
    log.trace('t');
    log.debug('d');
    log.info('i', { a: 'b c' });
    log.warn('two\n<0>lines\r\u0000');
    log.error('e', { out: 'x\ny' });
    await sink.close();
    await sink.close();
    expect(readFileSync(path, 'utf8').split('\n')).toEqual([
      '--prio-prefix --tag nomad',
      '<135>nomad: t',
      '<135>nomad: d',
      '<134>nomad: i: a="b c"',
      '<132>nomad: two#012  <0>lines\\r\\x00',
      '<131>nomad: e:#012  out=#012  | x#012  | y#012  ',
      '',
    ]);
    sink.write('after the end\n', 'info');
    expect(failures).toEqual([]);
  });

  test('gives all parts of a long record the same priority', async () => {
    const path = join(directory, 'out');
    program(RECORDING(path));
    const sink = open();
    const text = 'é'.repeat(1_200);
    sink.write(`2031 [WARN]  ${text}\n`, 'warn');
    await sink.close();
    const [, ...parts] = readFileSync(path, 'utf8').trimEnd().split('\n');
    expect(parts.map((part) => part.length)).toEqual([505, 505, 205]);
    expect(parts.join('').replaceAll('<132>', '')).toBe(text);
  });

  test('reports a process that exits once, and restarts it', async () => {
    const path = join(directory, 'out');
    program(`if [ -e ${path} ]; then ${RECORDING(path).replace('\n', '; ')}; fi; touch ${path}; exit 3`);
    const sink = open();
    while (failures.length === 0) await new Promise((resolve) => setTimeout(resolve, 5));
    sink.write('2031 [INFO]  lost\n', 'info');
    while (!readFileSync(path, 'utf8').includes('arrives')) {
      sink.write('2031 [INFO]  arrives\n', 'info');
      await new Promise((resolve) => setTimeout(resolve, 20));
    }
    expect(readFileSync(path, 'utf8')).not.toContain('lost');
    expect(failures).toEqual(['logger ended: 3']);
    await sink.close();
  });

  test('reports a missing program, and closes without waiting', async () => {
    const sink = open({ env: { PATH: directory } });
    while (failures.length === 0) await new Promise((resolve) => setTimeout(resolve, 5));
    expect(failures).toEqual(['exec: "logger": executable file not found in $PATH']);
    await sink.close();
  });

  test.each([
    [{ facility: 'LOCAL9' }, 'invalid syslog facility: LOCAL9'],
    [{ platform: 'darwin' }, 'syslog is not available on darwin'],
  ] as const)('%j is refused at the start', (options, message) => {
    expect(() => open(options)).toThrow(message);
  });
});
