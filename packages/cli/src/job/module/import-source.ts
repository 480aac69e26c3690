import { decodeText, errorMessage } from '@steppe/values';
import { createJiti } from 'jiti/static';
import { readFileSync, realpathSync } from 'node:fs';
import { dirname, extname } from 'node:path';
import * as v from 'valibot';

/** A problem whose message has its place already, so the stack would add nothing. */
export function sourceError(message: string): Error {
  return Object.assign(new Error(message), { stack: '' });
}

const COMPILE_ERROR = v.object({ message: v.string(), loc: v.optional(v.object({ line: v.number() })) });

/**
 * Imports TypeScript or JavaScript in either module format, whatever the project's `package.json` says.
 * @param virtualModules - the exports of packages that need not be installed
 */
export async function importSource(path: string, virtualModules: Record<string, unknown>): Promise<unknown> {
  const file = realpathSync(path);
  const compile = createJiti(file, { fsCache: false }).options.transform;
  const loader = createJiti(file, {
    // Other users can write to the cache in the temporary directory.
    fsCache: false,
    virtualModules,
    tsconfigPaths: hasUsableTsconfig(file) && dirname(file),
    transform: (options) => {
      const { filename = file } = options;
      const result = compile?.({ ...options, source: readSource(filename) });
      if (result !== undefined && result.error === undefined) return result;
      const { message, loc } = v.parse(COMPILE_ERROR, result?.error);
      const place = loc === undefined ? filename : `${filename}:${loc.line}`;
      // Babel puts its working directory before the cause, and the position after it.
      const cause = message.slice(message.indexOf(': ') + 1).trim();
      throw sourceError(`${place}: ${cause.replace(/ \(\d+:\d+\)$/, '')}`);
    },
  });
  // Otherwise Node.js would run JavaScript first, and the loader a second time if that fails.
  return await loader.evalModule(readSource(file), {
    filename: file,
    ext: extname(path).toLowerCase(),
    async: true,
    forceTranspile: true,
  });
}

/** The loader itself reads only UTF-8, and replaces invalid bytes silently. */
function readSource(file: string): string {
  try {
    return decodeText(readFileSync(file)).replace(/^#!/, '//');
  } catch (error) {
    throw sourceError(`${file}: ${errorMessage(error)}`);
  }
}

/** A `tsconfig.json` may extend a package that is not installed where the job is only deployed. */
function hasUsableTsconfig(file: string): boolean {
  try {
    createJiti(file, { fsCache: false, tsconfigPaths: dirname(file) });
    return true;
  } catch (error) {
    process.stderr.write(`The paths of tsconfig.json are ignored: ${errorMessage(error)}\n`);
    return false;
  }
}
