import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { root, workspaceDirs } from '../workspace/workspace-dirs.js';

/** The section "Smallest example" of a README. */
export interface ReadmeExample {
  /** Name of the package, without its scope. */
  readonly name: string;
  /** Directory of the package, relative to the root. */
  readonly directory: string;
  /** Arguments of `npm install`. */
  readonly installs: readonly string[];
  readonly program: string;
  /** The packages of Steppe that the program imports, without their scope. */
  readonly imports: readonly string[];
  readonly output: string;
}

function readExample(directory: string): ReadmeExample {
  const readme = readFileSync(join(root, directory, 'README.md'), 'utf8');
  const section = readme.split(/^## /m).find((text) => text.startsWith('Smallest example\n')) ?? '';
  const blocks = [...section.matchAll(/^```(\w*)\n([^]*?)^```$/gm)];
  const first = (language: string): string => blocks.find((block) => block[1] === language)?.[2] ?? '';
  const program = first('ts');
  return {
    name: basename(directory),
    directory,
    installs: /^\$ npm install (.+)/.exec(first('console'))?.[1]?.split(' ') ?? [],
    program,
    imports: [...program.matchAll(/from '@steppe\/([\w-]+)/g)].map((match) => match[1] ?? ''),
    output: first(''),
  };
}

/** The examples with which READMEs begin, except that of `cli`, which prints nothing of its own. */
export const README_EXAMPLES: readonly ReadmeExample[] = workspaceDirs
  .filter((directory) => /^(?:packages|apps)\//.test(directory) && directory !== 'packages/cli')
  .map(readExample)
  .filter(({ program }) => program !== '');

/** The other two need an agent, so interop/api-client and deploy/deploy run them. */
export const RUNNABLE_EXAMPLES: readonly ReadmeExample[] = README_EXAMPLES.filter(
  ({ name }) => name !== 'api' && name !== 'apps',
);

/** Replaces times, which differ between runs. */
export const withoutTimes = (text: string): string => text.replaceAll(/\d{4}-\d\d-\d\dT[\d:.]+Z/g, 'TIME');
