import { existsSync } from 'node:fs';
import { fileURLToPath, pathToFileURL } from 'node:url';

/** Beside the chunks of the stock programs. */
const REGISTER = './provided/register.mjs';

export interface Exports {
  readonly default?: unknown;
}

/** In the stock programs, makes imports of Steppe's packages resolve to the program's own. */
export async function provideModules(): Promise<void> {
  const register = fileURLToPath(new URL(REGISTER, import.meta.url));
  if (existsSync(register)) await importFile(register);
}

export function importFile(file: string): Promise<Exports> {
  const url = pathToFileURL(file);
  // In the CommonJS form of this package, `import()` is `require`, which takes no URL.
  return import(url.pathname === file ? file : url.href) as Promise<Exports>;
}
