// `npm run compare -- NOMAD [--all] [COMMAND]`: runs each command of Nomad and Steppe in both programs, correctly and with common
// mistakes, and prints the differences. Each program has an agent of its own. With a command such as `job`, only calls that
// begin with it are compared; `--all` also prints the differences that are meant to be. Exits with 1 if there are others.
import { createTempDirectory, ownLoopbackHost } from '@steppe/testing';
import { accessSync, constants } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { steppePath } from '../kit/programs.js';
import { CALLS } from './calls.js';
import { commonMistakes, describedCommands } from './common-mistakes.js';
import { comparableText, differentLines } from './comparable-text.js';
import { ComparedProgram, type Answer } from './compared-program.js';
import { unexplained } from './known-differences.js';

const { values, positionals } = parseArgs({
  options: { all: { type: 'boolean', default: false } },
  allowPositionals: true,
});
const [path = '', ...words] = positionals;
const only = words.join(' ');
try {
  accessSync(path, constants.X_OK);
} catch {
  const where = path === '' ? '' : ` at ${path}`;
  console.error(`There is no program to compare with${where}. Usage: npm run compare -- <path of nomad> [<command>]`);
  process.exit(1);
}

const directory = createTempDirectory();
const both = [
  new ComparedProgram({ name: 'nomad', command: [path], directory: join(directory, 'nomad') }),
  new ComparedProgram({
    name: 'steppe',
    command: [process.execPath, steppePath],
    directory: join(directory, 'steppe'),
  }),
] as const;
/** The same for both programs. */
const inBoth = <T>(act: (program: ComparedProgram) => Promise<T>): Promise<[T, T]> =>
  Promise.all([act(both[0]), act(both[1])]);

let isInterrupted = false;
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => (isInterrupted = true));
let compared = 0;
let different = 0;
try {
  await inBoth((program) => program.start());
  await compareCalls();
  await compareMistakes();
} finally {
  await inBoth((program) => program.stop());
}
console.log(`\n${compared} calls compared, ${different} of them differ.`);
process.exit(different === 0 ? 0 : 1);

async function compareCalls(): Promise<void> {
  for (const call of CALLS) {
    if (isInterrupted) return;
    // Calls that create what others need are made in any case.
    const isNeeded = typeof call === 'string' && /^(acl bootstrap token.txt|job run -detach web.hcl)/.test(call);
    if (typeof call !== 'string') await inBoth((program) => program.waitFor(call.path, call.fields));
    else if (isNeeded || call.startsWith(only)) report(call, await findDifferences(call));
    // The other calls need the token, and most of them a node.
    if (call === 'acl bootstrap token.txt') {
      await inBoth((program) => program.waitFor('/v1/nodes', { Status: 'ready' }));
    }
  }
}

async function compareMistakes(): Promise<void> {
  const [theirs, ours] = await inBoth((program) => describedCommands(program, only));
  const known = new Map(ours.map((command) => [command.name, command]));
  const nowhere = `http://${ownLoopbackHost()}:1`;
  for (const command of theirs) {
    const own = known.get(command.name);
    // Steppe says why it lacks a command.
    if (own === undefined) continue;
    const missing = [...command.flags].filter((flag) => !own.flags.has(flag));
    report(
      `${command.name} -help`,
      missing.map((flag) => `- -${flag}`),
    );
    if (isInterrupted) return;
    // They change nothing, so they can run at the same time.
    const calls = commonMistakes(
      { ...command, numbers: own.numbers.filter((flag) => command.flags.has(flag)) },
      nowhere,
    );
    const differences = await Promise.all(calls.map(findDifferences));
    for (const [index, call] of calls.entries()) report(call, differences[index] ?? []);
  }
}

async function findDifferences(call: string): Promise<readonly string[]> {
  const [theirs, ours] = await inBoth((program) => program.answer(call));
  const codes = theirs.code === ours.code ? [] : [`- exit code ${theirs.code}`, `+ exit code ${ours.code}`];
  // Steppe’s errors have their own words. Scripts see that there is one, and the exit code.
  const areErrors = codes.length === 0 && ours.code !== 0 && theirs.error !== '' && ours.error !== '';
  const errors = areErrors && !values.all ? [] : changesOf('error', theirs, ours);
  return [...codes, ...changesOf('out', theirs, ours), ...errors];
}

function changesOf(stream: 'out' | 'error', theirs: Answer, ours: Answer): readonly string[] {
  const lines = differentLines(comparableText(theirs[stream]), comparableText(ours[stream]));
  return stream === 'out' ? lines : lines.map((line) => line.replace(' ', ' (stderr) '));
}

function report(call: string, differences: readonly string[]): void {
  compared += 1;
  const remaining = unexplained(call, differences);
  if (remaining.length > 0) different += 1;
  const shown = values.all ? differences : remaining;
  if (shown.length > 0) console.log(`\n$ ${call}\n${shown.map((line) => `  ${line}`).join('\n')}`);
}
