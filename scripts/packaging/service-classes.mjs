// Some services have their class as their token, and the apps contain their own copies of all classes. A published package
// therefore registers these classes when it loads, and an agent treats them as its own (`class-copies.ts` of agent-core).
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { publishedPackages, readSources } from './workspace.mjs';

const REGISTRY = "(globalThis[Symbol.for('@steppe/ServiceClasses')] ??= new Set())";

/** The names of everything that the packages bind. */
const BOUND = new Set(
  publishedPackages(fileURLToPath(new URL('../..', import.meta.url))).flatMap(({ directory }) =>
    readSources(directory)
      .flatMap((text) => [...text.matchAll(/\bbind(?:<.*>)?\((\w+)\)/g)])
      .map(([, name]) => name),
  ),
);

/** Reads a compiled module as it is published. The added lines come last, so its source map stays valid. */
export function readPublishedModule(file) {
  const text = readFileSync(file, 'utf8');
  const lines = Array.from(text.matchAll(/^export (?:abstract )?class (\w+)/gm), ([, name]) => name)
    .filter((name) => BOUND.has(name))
    .map((name) => `${REGISTRY}.add(${name});\n`);
  return text.replace(/(?=^\/\/# sourceMappingURL=)|$(?![^])/m, lines.join(''));
}
