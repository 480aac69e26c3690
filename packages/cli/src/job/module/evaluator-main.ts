// The program behind `evaluateJob`. It imports the file in its argument, and sends the job or the problem to its parent.
import { describeLoadError, provideModules } from '@steppe/extension/internal';
import { errorMessage } from '@steppe/values';
import { isObject } from '@steppe/values/internal';
import { importSource, sourceError } from './import-source.js';

const [file = ''] = process.argv.slice(2);

// The loader's own frames would displace that of a failed import.
Error.stackTraceLimit = 50;
process.on('uncaughtException', fail);
process.once('beforeExit', () => fail(`${file} awaits a promise that never settles`));
process.on('disconnect', () => process.exit(1));
process.channel?.unref();
evaluate().then((jobJson) => finish({ jobJson }), fail);

async function evaluate(): Promise<string> {
  await provideModules();
  // In the stock program, this import resolves only after the line above.
  const domain = await import('@steppe/domain');
  const exports = await importSource(file, { '@steppe/domain': domain });
  const isEsm = isObject(exports) && ('default' in exports || '__esModule' in exports);
  // Without a default export, the loader gives the module itself as `default`.
  const exported: unknown = await (isEsm ? 'default' in exports && exports['default'] : exports);
  if (!isObject(exported) || Object.keys(exported).length === 0) {
    throw sourceError(`${file} must export one job: export default defineJob({ ... })`);
  }
  try {
    // `defineJob` checks any value at run time.
    const job: unknown = Reflect.apply(domain.defineJob, undefined, [exported]);
    return JSON.stringify({ Job: job }, undefined, 2);
  } catch (error) {
    throw sourceError(`${file}: ${errorMessage(error)}`);
  }
}

function fail(error: unknown): void {
  const text = describeLoadError(error);
  const at = text.lastIndexOf(' (at ');
  // The compiler preserves lines, but not columns.
  const [, place] = /^ \(at (.+):\d+\)$/.exec(text.slice(at)) ?? [];
  finish({ jobProblem: place === undefined ? text : `${place}: ${text.slice(0, at)}` });
}

function finish(outcome: { readonly jobJson: string } | { readonly jobProblem: string }): void {
  // Writes to pipes can be pending.
  process.send?.(outcome, () => process.stdout.write('', () => process.stderr.write('', () => process.exit(0))));
}
