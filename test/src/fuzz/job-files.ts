import { parseJobFile } from '@steppe/domain';
import { readTextArchives, SeededRandom } from '@steppe/testing';
import { join } from 'node:path';
import { root } from '../workspace/workspace-dirs.js';

export interface JobFuzzOptions {
  readonly inputs: number;
  readonly seed: number;
}

export interface JobFuzzReport {
  readonly inputs: number;
  /** Number of inputs that were still valid job files. */
  readonly accepted: number;
  readonly slowestMs: number;
  /** The slowest input. */
  readonly slowest: string;
}

/** Syntax elements that are inserted in unusual places. */
const PIECES = [
  '{',
  '}',
  '[',
  ']',
  '(',
  ')',
  '"',
  '\\',
  '$',
  '%',
  '${',
  '%{',
  '$${',
  '~}',
  '<<EOT\n',
  'EOT\n',
  '<<-X\n',
  '#',
  '/*',
  '\n',
  '\r',
  ' ',
  '\t',
  ',',
  '=',
  ':',
  '?',
  '.',
  '...',
  '=>',
  '&&',
  '!',
  '-',
  '*',
  '\u0000',
  '\ufeff',
  '\ud800',
  'é',
  'for x in ',
  'if true',
  '9e999',
  '1e4096',
  'null',
  'var.a',
  'local.a',
  'each.value',
  'dynamic "group" {\n',
  'job "x" {\n',
  'range(1000000)',
  'format("%99999d", 1)',
  'join("", range(1000))',
  'regex_replace("a", "(a*)*", "$0")',
  'bcrypt("a", 31)',
];

/**
 * Modifies recorded job files at random and reads them like a server. Stops with an error at the first harmful input.
 * @throws the error of the reader, with the input in the message
 */
export function fuzzJobFiles({ inputs, seed }: JobFuzzOptions): JobFuzzReport {
  const random = new SeededRandom(seed);
  const directory = join(root, 'packages/domain/test/job-language');
  const sources = [...readTextArchives(directory)]
    .filter(([file]) => /\.(hcl|job)$/.test(file))
    .map(([, content]) => content.toString());
  let accepted = 0;
  let slowestMs = 0;
  let slowest = '';
  for (let n = 0; n < inputs; n += 1) {
    const input = changed(random, sources);
    const startMs = performance.now();
    try {
      if (parseJobFile(input).job !== undefined) accepted += 1;
    } catch (error) {
      throw new Error(`harmful job file:\n${input}`, { cause: error });
    }
    const tookMs = performance.now() - startMs;
    if (tookMs > slowestMs) [slowestMs, slowest] = [tookMs, input];
  }
  return { inputs, accepted, slowestMs, slowest };
}

/** Returns a source after a few modifications: text inserted, removed, repeated, or copied from another source. */
function changed(random: SeededRandom, sources: readonly string[]): string {
  let text = pick(random, sources);
  for (let changes = between(random, 1, 3); changes > 0; changes -= 1) {
    const at = between(random, 0, text.length);
    const end = Math.min(text.length, at + between(random, 0, 40));
    const other = pick(random, sources);
    const from = between(random, 0, other.length);
    const replacement = pick(random, [
      '',
      pick(random, PIECES),
      pick(random, PIECES).repeat(between(random, 1, 300)),
      text.slice(at, end).repeat(between(random, 1, 20)),
      other.slice(from, from + between(random, 0, 200)),
    ]);
    text = text.slice(0, at) + replacement + text.slice(between(random, 0, 1) === 0 ? at : end);
  }
  return text;
}

const pick = <T>(random: SeededRandom, items: readonly T[]): T => items[between(random, 0, items.length - 1)] as T;

/** A random integer, both limits inclusive. */
const between = (random: SeededRandom, least: number, most: number): number =>
  least + Math.floor(random.next() * (most - least + 1));
