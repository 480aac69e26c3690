import { expect, test } from '@jest/globals';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../workspace/workspace-dirs.js';
import { README_EXAMPLES } from './readme-examples.js';

const ALL = './tarballs/*.tgz';

/** A package and all packages of Steppe that it needs. npm would look for a missing one in the registry. */
function withDependencies(name: string): readonly string[] {
  const manifest = readFileSync(join(root, 'packages', name, 'package.json'), 'utf8');
  const { dependencies = {} } = JSON.parse(manifest) as { readonly dependencies?: object };
  const ours = Object.keys(dependencies).filter((dependency) => dependency.startsWith('@steppe/'));
  return [name, ...ours.flatMap((dependency) => withDependencies(dependency.slice('@steppe/'.length)))];
}

test.each(README_EXAMPLES)(
  'the README of $name installs the tarballs that its example needs',
  ({ name, installs, imports, program }) => {
    // Programs that need most packages run an agent, and therefore the container.
    if (installs.includes(ALL)) return expect(installs).toEqual([ALL, 'inversify']);
    const needed = [...new Set([name, ...imports].flatMap(withDependencies))].toSorted();
    const ours = `./tarballs/steppe-${needed.length === 1 ? name : `{${needed.join(',')}}`}-0.*.tgz`;
    if (name === 'extension') return expect(installs).toEqual([ours, 'inversify']);
    expect(installs).toEqual([ours]);
    expect(program).not.toContain('inversify');
  },
);
