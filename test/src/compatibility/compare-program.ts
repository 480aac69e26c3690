import { createTempDirectory, killProcessesIn, removeDirectory, writeFiles } from '@steppe/testing';
import { spawnSync } from 'node:child_process';
import { closeSync, copyFileSync, mkdirSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, delimiter, join } from 'node:path';
import { bundlePath } from '../kit/programs.js';
import { RELEASE_ENVIRONMENT } from '../upgrade/releases.js';
import { createProgramDirectory } from './program-directory.js';

const TIME_LIMIT_S = 120;
const TIMESTAMP = /\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|[+-]\d\d:?\d\d)/g;

/** A built checkout, with the name that it has in a diff. */
export interface Build {
  readonly name: string;
  readonly checkout: string;
}

export interface Comparison {
  readonly isSame: boolean;
  /** Both transcripts as a unified diff, or the one that they share. */
  readonly text: string;
}

/** Runs a module with Node.js, or a `.sh` file with Bash, on two builds. Compares how it ends and what it prints. */
export function compareProgram(file: string, before: Build, after: Build): Comparison {
  const [first, second] = [runOn(before.checkout, file), runOn(after.checkout, file)];
  if (first === second) return { isSame: true, text: first };
  const cwd = writeFiles(createTempDirectory(), { first, second });
  const args = ['-a', '-U', '20', '--label', before.name, '--label', after.name, 'first', 'second'];
  const { stdout } = spawnSync('diff', args, { cwd, encoding: 'utf8', maxBuffer: 2 ** 30 });
  removeDirectory(cwd);
  return { isSame: false, text: stdout };
}

/** @returns a transcript, without the paths and times that differ in every run */
function runOn(checkout: string, file: string): string {
  const directory = createProgramDirectory(checkout);
  copyFileSync(file, join(directory, basename(file)));
  // With pipes, an agent that the program leaves behind would keep this process waiting.
  const outputs = ['stdout', 'stderr'].map((name) => ({ name, path: join(directory, 'node_modules', `.${name}`) }));
  const descriptors = outputs.map(({ path }) => openSync(path, 'w'));
  const path = [writeCommands(directory, checkout), process.env['PATH']].join(delimiter);
  const { status, signal, error } = spawnSync(file.endsWith('.sh') ? 'bash' : process.execPath, [basename(file)], {
    cwd: directory,
    env: { ...process.env, ...RELEASE_ENVIRONMENT, HOME: directory, XDG_CONFIG_HOME: undefined, PATH: path },
    stdio: ['ignore', ...descriptors],
    timeout: TIME_LIMIT_S * 1_000,
    killSignal: 'SIGKILL',
  });
  for (const descriptor of descriptors) closeSync(descriptor);
  const end = error === undefined ? `exit: ${status ?? signal}` : `no exit within ${TIME_LIMIT_S} s`;
  const printed = outputs.map((output) => `${output.name}:\n${readFileSync(output.path, 'utf8')}`);
  killProcessesIn(directory);
  removeDirectory(directory);
  return `${printed.join('')}${end}\n`
    .replaceAll(directory, 'DIRECTORY')
    .replaceAll(checkout.replace(/\/$/, ''), 'CHECKOUT')
    .replaceAll(TIMESTAMP, 'TIME');
}

/** @returns the directory of `steppe` and `steppe-worker` */
function writeCommands(directory: string, checkout: string): string {
  const bin = join(directory, 'node_modules/.bin');
  mkdirSync(bin);
  const commands = { steppe: bundlePath('server', checkout), 'steppe-worker': bundlePath('worker', checkout) };
  for (const [name, bundle] of Object.entries(commands))
    writeFileSync(join(bin, name), `#!/bin/sh\nexec "${process.execPath}" "${bundle}" "$@"\n`, { mode: 0o755 });
  return bin;
}
