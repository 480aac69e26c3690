import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';

/** A program that an agent runs in its own thread or process. */
export interface ProgramLocation {
  /** The package that contains it, as the entry `PACKAGE/programs/NAME`. */
  readonly packageName: string;
  readonly name: string;
  /** `import.meta.url` of a module of the package, which a bundler may have moved into another file. */
  readonly from: string;
}

/**
 * Path of a program: next to a bundled app, or else in the installed package.
 * @throws an `Error` if there is neither
 */
export function programFile({ packageName, name, from }: ProgramLocation): string {
  const [module = '', script = ''] = ['mjs', 'js'].map((type) => fileURLToPath(new URL(`./${name}.${type}`, from)));
  if (existsSync(module)) return module;
  const entry = `${packageName}/programs/${name}`;
  try {
    return createRequire(from).resolve(entry);
  } catch (error) {
    if (existsSync(script)) return script;
    throw new Error(`the program ${module} is missing: bundle it from the entry point ${entry}`, { cause: error });
  }
}
