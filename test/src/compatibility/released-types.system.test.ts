import { expect, test } from '@jest/globals';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { RELEASES, replayed } from '../upgrade/releases.js';
import { brokenUses, programsOf } from './broken-uses.js';
import { userProgram } from './user-program.js';

const root = fileURLToPath(new URL('../../../', import.meta.url));
const recorded = join(root, 'test/compatibility');
/** By release and by reason, the subjects that need not compile. */
const exceptions = JSON.parse(readFileSync(join(recorded, 'exceptions.json'), 'utf8')) as Readonly<
  Record<string, Readonly<Record<string, readonly string[]>>>
>;

// One run of the compiler serves all releases, because each would load and compare today's declarations again.
test('programs written for each release still compile', async () => {
  const allowed = new Set(
    Object.entries(exceptions).flatMap(([release, byReason]) =>
      Object.values(byReason).flatMap((subjects) => subjects.map((subject) => `${release} ${subject}`)),
    ),
  );
  const programs = replayed(RELEASES).flatMap((release) => programsOf(root, release));
  const broken = await brokenUses(root, programs);
  expect(Object.entries(broken).filter(([subject]) => !allowed.has(subject))).toEqual([]);
});

/** The subject that must fail, if any, with the released declaration and today's. */
const CHANGES: readonly (readonly [subject: string | undefined, released: string, today: string])[] = [
  ['A.b', 'interface A { a: 1; b: 1 }', 'interface A { a: 1 }'],
  ['B.b', 'interface B { a: 1; b?: 1 }', 'interface B { a: 1; renamed?: 1 }'],
  ['C (implement)', 'interface C { a: 1 }', 'interface C { a: 1; added: 1 }'],
  ['D.a', 'interface D { a?: 1 }', 'interface D { a: 1 }'],
  ['E.a', 'interface E { a: 1 }', 'interface E { a?: 1 }'],
  ['F.run', 'interface F { run(a: string | number): void }', 'interface F { run(a: string): void }'],
  ['G.run', 'class G { run(a: 1): void }', 'class G { #private; run(a: 1, b: 1): void }'],
  ['H (value)', 'const H: { new (a: 1): object };', 'class H { constructor(a: 2) }'],
  ['i (value)', 'function i(options: { a: 1 }): void;', 'function i(options: { a: 1; b: 1 }): void;'],
  ['J (implement)', "type J = 'a' | 'b';", "type J = 'a';"],
  ['K (keys)', 'type K = { a: 1; b?: 1 };', 'type K = { a: 1 };'],
  ['L.value', 'interface L<T> { value: T }', 'interface L<T> { value: T[] }'],
  [undefined, 'interface M { a: 1 }', 'interface M { a: 1; added?: 1 }'],
  [undefined, 'class N { run(a: 1): void }', 'class N { #private; run(a: 1, b?: 1): void; added(): void }'],
  [undefined, "type O = 'a' | 'b';", "type O = 'a' | 'b' | 'c';"],
];

test('the programs detect incompatible changes, and accept additions', async () => {
  const declared = (column: 1 | 2): string => CHANGES.map((change) => `export declare ${change[column]}`).join('\n');
  // Programs are written to files named by their index.
  const broken = await brokenUses(root, [{ source: declared(2), subjects: [] }, userProgram('./0.js', declared(1))]);
  expect(Object.keys(broken)).toEqual(CHANGES.flatMap(([subject]) => (subject ? [`./0.js ${subject}`] : [])));
});
