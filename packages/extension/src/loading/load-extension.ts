import { SystemClock, type Clock, type Logger } from '@steppe/runtime';
import { redactForInspection } from '@steppe/values/log-values/internal';
import { raceDeadline } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import type { ContainerModule } from 'inversify';
import { inspect } from 'node:util';
import type { Extension, ExtensionContext, ExtensionSource, LoadedExtension } from '../definition/extension.js';
import { describeLoadError, describeSyntaxError } from './load-errors.js';
import { extensionError } from './extension-error.js';
import { checkWriters } from './file-writers.js';
import { ForwardingLogger, type LogTarget } from './forwarding-logger.js';
import { importFile, provideModules, type Exports } from './provide-modules.js';
import { resolveModule } from './resolve-module.js';

export interface LoadOptions {
  readonly clock?: Clock;
  /** Gives each extension its logger; by default, warnings and errors go to stderr. */
  readonly loggerOf?: (name: string) => Logger;
  /** Called before each extension is imported. */
  readonly onLoading?: (name: string, timeoutMs: number) => void;
}

const DEFAULT_TIMEOUT_MS = 30_000;

const STDERR: LogTarget = {
  isEnabled: (level) => level === 'warn' || level === 'error',
  write: (names, level, message, fields) => {
    const pairs = Object.entries(redactForInspection(fields)).map(
      ([key, value]) => ` ${key}=${inspect(value, { breakLength: Infinity })}`,
    );
    process.stderr.write(`[${level.toUpperCase()}] ${names.join('.')}: ${message}${pairs.join('')}\n`);
  },
};

/** @throws EXTENSION_NOT_LOADED */
export async function loadExtension(
  source: ExtensionSource,
  { runsIn, roles }: Pick<ExtensionContext, 'runsIn' | 'roles'>,
  { clock = new SystemClock(), loggerOf, onLoading }: LoadOptions,
): Promise<LoadedExtension> {
  const { name, config, timeoutMs = DEFAULT_TIMEOUT_MS } = source;
  const logger = loggerOf?.(name) ?? new ForwardingLogger(STDERR, ['extension', name]);
  const failure = new AbortController();
  onLoading?.(name, timeoutMs);
  const load = async (): Promise<LoadedExtension> => {
    const resolved = resolveModule(source);
    const warning = checkWriters(resolved.module);
    // The agent of a scheduler thread has warned already.
    if (warning !== undefined && runsIn !== 'scheduler') logger.warn('another user can change this extension', warning);
    const extension = await importExtension(resolved.module);
    // A copy, because the original is compared at reloads and sent to threads.
    const context = { name, config: structuredClone(config), runsIn, roles, logger, signal: failure.signal };
    let returned: unknown;
    try {
      returned = await extension(context);
    } catch (error) {
      throw new Error(describeLoadError(error), { cause: error });
    }
    return { ...source, ...resolved, modules: containerModules(returned) };
  };
  try {
    // The timer also keeps the process alive, which would otherwise end silently if a promise never settles.
    const reason = (): Error => new Error(`did not load within ${timeoutMs / 1000}s`);
    return await raceDeadline({ clock, timeoutMs, reason }, load);
  } catch (cause) {
    const error = extensionError(name, errorMessage(cause), cause);
    failure.abort(error);
    throw error;
  }
}

function containerModules(returned: unknown): readonly ContainerModule[] {
  const values: readonly unknown[] = Array.isArray(returned) ? returned : [returned];
  if (values.every(isContainerModule)) return values;
  const wrong = values.find((value) => !isContainerModule(value));
  const kind = wrong === undefined || wrong === null ? String(wrong) : `a value of type ${typeof wrong}`;
  const place = Array.isArray(returned) ? 'a list with ' : '';
  throw new Error(`must return a ContainerModule or a list of them, but returned ${place}${kind}`);
}

/** Not `instanceof`: a program that is not bundled shares no classes with an extension that has its own copies. */
const isContainerModule = (value: unknown): value is ContainerModule =>
  typeof value === 'object' &&
  value !== null &&
  'id' in value &&
  typeof (value as Partial<ContainerModule>).load === 'function' &&
  typeof value.id === 'number';

/** Imports an ES module or a CommonJS module, and returns its default export. */
async function importExtension(file: string): Promise<Extension> {
  await provideModules();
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
