import { expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { mkdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { SystemView } from '../exec/system-view.js';
import { JavaInstallation, withJavaHome } from './java-installation.js';

const OPENJDK = 'echo "OpenJDK 64-Bit Server VM (25.392-b08) for linux-amd64 JRE (1.8.0_392-b08), built on"';
const OTHER = String.raw`[ $1 = -version ] && printf 'A warning\njava version "21.0.1"\nIts runtime\nIts VM\n' >&2`;

function install(script: string) {
  const home = realpathSync(createTempDirectory());
  const program = join(home, 'bin/java');
  mkdirSync(join(home, 'bin'));
  writeFileSync(program, `#!/bin/sh\necho $1 >>$0.calls\n${script}`, { mode: 0o755 });
  return { home, program };
}

test('asks each program for its version once, and boots no VM of OpenJDK', async () => {
  const { home, program } = install(OPENJDK);
  const java = new JavaInstallation(`/absent:${home}/bin`);
  expect([await java.findProgram(), await new JavaInstallation(home).findProgram()]).toEqual([program, undefined]);
  await java.readAttributes(program);
  expect(await java.readAttributes(program)).toMatchObject({ 'driver.java.version': '1.8.0_392' });
  expect(readFileSync(`${program}.calls`, 'utf8')).toBe('-Xinternalversion\n');
  const other = await java.readAttributes(install(OTHER).program);
  expect(Object.values(other)).toEqual(['1', '21.0.1', 'Its runtime', 'Its VM']);
});

test('adds a JDK to the sandbox, but not the directory of a wrapper', () => {
  const { home, program } = install(OPENJDK);
  expect(withJavaHome(SystemView.ofPrograms(), program).hasFile(program)).toBe(false);
  writeFileSync(join(home, 'release'), '');
  expect(withJavaHome(SystemView.ofPrograms(), program).hasFile(program)).toBe(true);
});
