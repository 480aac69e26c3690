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

/** The console and the agents' use of Consul are not libraries, and the example of the command line prints nothing of its own. */
const WITHOUT_OUTPUT = new Set(['apps/console', 'packages/consul', 'packages/dns', 'packages/cli']);

function exampleOf(directory: string): ReadmeExample {
  const readme = readFileSync(join(root, directory, 'README.md'), 'utf8');
  const section = readme.split(/^## /m)[1] ?? '';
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

/** The examples with which the READMEs of packages and apps begin. */
export const README_EXAMPLES: readonly ReadmeExample[] = workspaceDirs
  .filter((directory) => /^(?:packages|apps)\//.test(directory) && !WITHOUT_OUTPUT.has(directory))
  .map(exampleOf);
