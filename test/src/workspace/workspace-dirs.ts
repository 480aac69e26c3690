import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** The directory of the repository. */
export const root = fileURLToPath(new URL('../../..', import.meta.url));

/** Directories of the workspace packages, relative to the root, as listed in pnpm-workspace.yaml. */
export const workspaceDirs: readonly string[] = listedPatterns().flatMap((pattern) =>
  pattern.endsWith('/*') ? directoriesBelow(pattern.slice(0, -2)) : [pattern],
);

function listedPatterns(): readonly string[] {
  const list = /^packages:\n((?: {2}- .+\n)+)/m.exec(readFileSync(join(root, 'pnpm-workspace.yaml'), 'utf8'))?.[1];
  return [...(list ?? '').matchAll(/- (.+)\n/g)].map((match) => match[1] ?? '');
}

function directoriesBelow(parent: string): readonly string[] {
  return readdirSync(join(root, parent)).map((name) => join(parent, name));
}
