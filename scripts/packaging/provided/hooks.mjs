// Resolves the modules that the program provides to the files in this directory.
import { readFileSync } from 'node:fs';

const TABLE = JSON.parse(readFileSync(new URL('modules.json', import.meta.url), 'utf8'));

/** @returns the URL of a provided module, and whether the importer's own copy comes first */
export function providedFor(specifier) {
  if (!Object.hasOwn(TABLE, specifier)) return undefined;
  const { file, isFallback } = TABLE[specifier];
  return { url: new URL(file, import.meta.url).href, isFallback };
}

/** The hook for `module.register`. */
export async function resolve(specifier, context, next) {
  const provided = providedFor(specifier);
  if (provided === undefined) return next(specifier, context);
  const ofProgram = { url: provided.url, format: 'module', shortCircuit: true };
  return provided.isFallback ? next(specifier, context).catch(() => ofProgram) : ofProgram;
}
