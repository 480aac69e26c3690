import { existsSync } from 'node:fs';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { Extension } from '../definition/extension.js';
import { describeLoadError, describeSyntaxError } from './load-errors.js';

/** Beside the chunks of the stock programs. It makes imports of Steppe's packages resolve to the program's own. */
const REGISTER = './provided/register.mjs';

interface Exports {
  readonly default?: unknown;
}

/** Imports an ES module or a CommonJS module, and returns its default export. */
export async function importExtension(file: string): Promise<Extension> {
  const register = fileURLToPath(new URL(REGISTER, import.meta.url));
  if (existsSync(register)) await importFile(register);
  let exports: Exports;
  try {
    exports = await importFile(file);
  } catch (error) {
    const problem = (await describeSyntaxError(error, file)) ?? describeLoadError(error);
    throw new Error(`cannot import ${file}: ${problem}`, { cause: error });
  }
  // TypeScript compiles a default export to `exports.default` in CommonJS.
  const extension = (exports.default as Exports | null | undefined)?.default ?? exports.default;
  if (typeof extension === 'function') return extension as Extension;
  throw new Error(
    extension === undefined
      ? `${file} has no default export`
      : `the default export of ${file} must be a function, such as the result of defineExtension`,
  );
}

function importFile(file: string): Promise<Exports> {
  const url = pathToFileURL(file);
  // In the CommonJS form of this package, `import()` is `require`, which takes no URL.
  return import(url.pathname === file ? file : url.href) as Promise<Exports>;
}
