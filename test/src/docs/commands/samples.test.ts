import { expect, test } from '@jest/globals';
import { COMMANDS, PARENT_SYNOPSES } from '../../../../packages/cli/src/commands.js';
import { DOCUMENTS } from '../documents.js';

/** Flags of the program itself. */
const GENERAL = new Set(['help', 'h', 'version', 'autocomplete-install', 'autocomplete-uninstall']);

/** The words of each `steppe` command in a sample, up to a pipe, redirection or comment. */
function commandsIn(sample: string): readonly (readonly string[])[] {
  const lines = sample.replaceAll('\\\n', ' ').split('\n');
  return lines
    .filter((line) => line.startsWith('$ '))
    .flatMap((line) => [
      ...line.replace(/'[^']*'|"[^"]*"/g, 'X').matchAll(/(?:^\$ (?:\w+=\S* )*|[|(;] ?)steppe ([^|>#;&)]*)/g),
    ])
    .map(([, words = '']) => words.trim().split(/\s+/));
}

async function findProblem(words: readonly string[]): Promise<string | undefined> {
  const line = `${words.join(' ')} `;
  const [entry] = COMMANDS.filter(({ name, alias }) => line.startsWith(`${name} `) || words[0] === alias).toSorted(
    (a, b) => b.name.length - a.name.length,
  );
  const flagAt = words.findIndex((word) => word.startsWith('-'));
  if (entry === undefined) {
    const parent = words.slice(0, flagAt).join(' ');
    const isGeneral = GENERAL.has(words[flagAt]?.slice(1) ?? '') && (parent === '' || PARENT_SYNOPSES.has(parent));
    return isGeneral ? undefined : 'unknown command';
  }
  const { flags, hasTrailingCommand } = await entry.load();
  const given = words.slice(words[0] === entry.alias ? 1 : entry.name.split(' ').length);
  const firstArgument = given.findIndex((word) => !word.startsWith('-'));
  const own = hasTrailingCommand === true && firstArgument >= 0 ? given.slice(0, firstArgument) : given;
  const unknown = own
    .map((word) => /^--?([a-zA-Z][\w-]*)/.exec(word)?.[1])
    .find((name) => name !== undefined && !(name in flags) && !GENERAL.has(name));
  return unknown === undefined ? undefined : `unknown flag -${unknown}`;
}

test('the commands and flags in samples exist', async () => {
  const commands = DOCUMENTS.flatMap(({ path, samples }) =>
    samples
      .filter(({ language }) => language === 'console')
      .flatMap(({ text }) => commandsIn(text).map((words) => ({ path, words }))),
  );
  expect(commands.length).toBeGreaterThan(100);
  const problems: string[] = [];
  for (const { path, words } of commands) {
    const problem = await findProblem(words);
    if (problem !== undefined) problems.push(`${path}: steppe ${words.join(' ')}: ${problem}`);
  }
  expect(problems).toEqual([]);
});
