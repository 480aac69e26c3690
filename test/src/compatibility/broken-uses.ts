import { createTempDirectory, Program } from '@steppe/testing';
import { existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { userProgram, type UserProgram } from './user-program.js';

/** The programs of the manual, which the build compiles. */
export const EXAMPLE_DIRECTORIES = ['docs/extending/src', 'docs/alone/src'];

/** The compiler writes such destructuring into declarations, but rejects it in other files. */
const RENAMED_PARAMETER = 'error TS2842';

/** Where a checkout has today's form of a recorded file. */
const currentPaths = (file: string): readonly string[] =>
  file.endsWith('.example.txt')
    ? EXAMPLE_DIRECTORIES.map((directory) => join(directory, file.replace('.example.txt', '.ts')))
    : [join('test/api-report', file)];

/**
 * A program for each API report and each example of a release. Its subjects begin with the release.
 * Files that the checkout has unchanged are left out: the build compiles its examples, and a test checks its reports.
 */
export function programsOf(root: string, release: string): readonly UserProgram[] {
  const directory = join(root, 'test/compatibility', release);
  return readdirSync(directory).flatMap((file) => {
    const text = readFileSync(join(directory, file), 'utf8');
    const current = currentPaths(file).map((path) => join(root, path));
    if (current.some((path) => existsSync(path) && readFileSync(path, 'utf8') === text)) return [];
    const { source, subjects } = file.endsWith('.example.txt')
      ? { source: text, subjects: text.split('\n').map(() => file) }
      : userProgram(`@steppe/${file.replace('.api.txt', '').replaceAll('.', '/')}`, text);
    return [{ source, subjects: subjects.map((subject) => `${release} ${subject}`) }];
  });
}

/**
 * Compiles programs against the declarations of a built checkout.
 *
 * @returns the compiler's message for each subject that fails
 */
export async function brokenUses(root: string, programs: readonly UserProgram[]): Promise<Record<string, string>> {
  const directory = createTempDirectory();
  mkdirSync(join(directory, 'src'));
  // Between them, these two directories link all workspace packages and libraries.
  symlinkSync(join(root, 'node_modules'), join(directory, 'node_modules'));
  symlinkSync(join(root, 'node_modules/.pnpm/node_modules'), join(directory, 'src/node_modules'));
  writeFileSync(join(directory, 'package.json'), '{ "type": "module" }');
  for (const [index, { source }] of programs.entries()) writeFileSync(join(directory, `src/${index}.ts`), source);
  const compilerOptions = {
    noEmit: true,
    composite: false,
    declaration: false,
    declarationMap: false,
    noUnusedLocals: false,
    noUnusedParameters: false,
    // As for the examples in the manual.
    experimentalDecorators: true,
  };
  const project = { extends: join(root, 'tsconfig.base.json'), compilerOptions, include: ['src/*.ts'] };
  writeFileSync(join(directory, 'tsconfig.json'), JSON.stringify(project));
  const compiler = new Program(join(root, 'node_modules/typescript/bin/tsc'), ['--pretty', 'false'], {
    cwd: directory,
  });
  const status = await compiler.exit;
  const errors = compiler.output.split(/\n(?! )/).filter((error) => error !== '');
  if (status !== 0 && errors.length === 0) throw new Error(`the compiler exited with status ${status}`);
  return Object.fromEntries(
    errors
      .filter((error) => !error.includes(RENAMED_PARAMETER))
      .map((error) => {
        const [, index, line, message = ''] = /^src\/(\d+)\.ts\((\d+),\d+\): ([^]*)/.exec(error) ?? [];
        const program = programs[Number(index)];
        // After a syntax error the compiler checks no types, so it must never count as a known exception.
        if (program === undefined || /^error TS1\d{3}:/.test(message)) throw new Error(error);
        return [program.subjects[Number(line) - 1] ?? error, message];
      }),
  );
}
