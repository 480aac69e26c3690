import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

const run = promisify(execFile);
const ESBUILD = fileURLToPath(new URL('../../../../node_modules/.bin/esbuild', import.meta.url));
/** CommonJS modules in the bundle need `require`. */
const BANNER = "const require = process.getBuiltinModule('node:module').createRequire(import.meta.url);";

export async function runEsbuild(source: string, target: string, options: readonly string[]): Promise<void> {
  await run(ESBUILD, [source, ...options, '--log-level=error', `--outfile=${target}`]);
}

/** Bundles a program of this directory with its source map. @returns the path of the bundle */
export async function bundleProgram(name: string, directory: string): Promise<string> {
  const bundle = join(directory, `${name}.mjs`);
  const options = ['--bundle', '--format=esm', '--platform=node', '--sourcemap', '--conditions=@steppe/source'];
  await runEsbuild(fileURLToPath(new URL(`${name}.ts`, import.meta.url)), bundle, [
    ...options,
    `--banner:js=${BANNER}`,
  ]);
  return bundle;
}

/** @returns what the program has printed */
export async function runNode(...args: string[]): Promise<string> {
  return (await run(process.execPath, ['--no-warnings', ...args], { maxBuffer: 16_777_216 })).stdout;
}
