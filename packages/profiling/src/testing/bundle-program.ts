import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

const ESBUILD = fileURLToPath(new URL('../../../../node_modules/.bin/esbuild', import.meta.url));
const OPTIONS = ['--bundle', '--format=esm', '--platform=node', '--sourcemap', '--conditions=@steppe/source'];
/** CommonJS modules in the bundle need `require`. */
const BANNER = "--banner:js=import { createRequire as requireOf } from 'node:module'; const require = requireOf(import.meta.url);";

/** Bundles a program of this directory with a source map. @returns the path of the bundle */
export async function bundleProgram(name: string, directory: string): Promise<string> {
  const [source, bundle] = [fileURLToPath(new URL(`${name}.ts`, import.meta.url)), join(directory, `${name}.mjs`)];
  await promisify(execFile)(ESBUILD, [source, ...OPTIONS, BANNER, '--log-level=error', `--outfile=${bundle}`]);
  return bundle;
}
