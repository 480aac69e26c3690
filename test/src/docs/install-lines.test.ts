import { expect, test } from '@jest/globals';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../workspace/workspace-dirs.js';
import { README_EXAMPLES } from './readme-examples.js';

const ALL = './tarballs/*.tgz';

/** A package and all packages of Steppe that it needs. npm would look for a missing one in the registry. */
const withDependencies = (name: string): readonly string[] => [
  name,
  ...listedIn(name, 'dependencies').flatMap(withDependencies),
];

function listedIn(name: string, list: string): readonly string[] {
  const manifest = JSON.parse(readFileSync(join(root, 'packages', name, 'package.json'), 'utf8'));
  return Object.keys(manifest[list] ?? {}).flatMap((each) => /^@steppe\/(.*)/.exec(each)?.[1] ?? []);
}

test.each(README_EXAMPLES)(
  'the README of $name installs the tarballs that its example needs',
  ({ name, installs, imports, program }) => {
    // Programs that need most packages run an agent, and therefore the container.
    if (installs.includes(ALL)) return expect(installs).toEqual([ALL, 'inversify']);
    // The types of a package need its optional peers too.
    const needed = [
      ...new Set([name, ...listedIn(name, 'peerDependencies'), ...imports].flatMap(withDependencies)),
    ].toSorted();
    const ours = `./tarballs/steppe-${needed.length === 1 ? name : `{${needed.join(',')}}`}-0.*.tgz`;
    if (name === 'extension') return expect(installs).toEqual([ours, 'inversify']);
    expect(installs).toEqual([ours]);
    expect(program).not.toContain('inversify');
  },
);
