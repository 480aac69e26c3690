import { expect, test } from '@jest/globals';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../workspace/workspace-dirs.js';

interface FileAccess {
  /** The packages that know the paths of allocations. */
  readonly packages: readonly string[];
  /** The only code that may touch these paths. */
  readonly module: string;
  /** Other files that use the file system, by what they touch. */
  readonly others: Readonly<Record<string, readonly string[]>>;
}

const rules = JSON.parse(readFileSync(join(root, 'tooling', 'file-access.json'), 'utf8')) as FileAccess;

const USES_FILE_SYSTEM = /^import (?!type )[^;]*'(?:node:)?fs(?:\/promises)?'|(?:import|require)\('(?:node:)?fs\b/m;
const USES_SHARED_WRITER =
  /^import [^;]*\b(?:replaceFile|createFile|renameDurably|syncDirectory)[^;]*'@steppe\/runtime\/internal'/m;

test('only alloc-fs touches the directories of allocations: any other user of node:fs says what it touches', () => {
  const sources = rules.packages.flatMap((name) =>
    readdirSync(join(root, 'packages', name, 'src'), { recursive: true }).map((file) => `${name}/src/${String(file)}`),
  );
  const users = sources
    .filter((file) => file.endsWith('.ts') && !/\.(test|prop|sim)\.ts$|\/testing\//.test(file))
    .filter((file) => !file.startsWith(rules.module))
    .filter((file) => {
      const source = readFileSync(join(root, 'packages', file), 'utf8');
      return USES_FILE_SYSTEM.test(source) || USES_SHARED_WRITER.test(source);
    });
  expect(users.toSorted()).toEqual(Object.values(rules.others).flat().toSorted());
});
