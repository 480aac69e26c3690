import { decodeJson, lenient } from '@steppe/domain/decoding/internal';
import { errorMessage } from '@steppe/values';
import { existsSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, isAbsolute, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { exports as exportsOf, type Package } from 'resolve.exports';
import * as v from 'valibot';
import type { ExtensionSource, LoadedExtension } from '../definition/extension.js';

type Resolved = Pick<LoadedExtension, 'module' | 'package'>;

const PACKAGE_SPECIFIER = /^((?:@[^/]+\/)?[^/]+)(.*)/s;

/**
 * Finds the file of an extension, without running it. A package is looked up in the `node_modules` directories in and above
 * `directory`, and then in those above the program.
 * @throws if there is none
 */
export function resolveModule({ module, directory = '.' }: Pick<ExtensionSource, 'module' | 'directory'>): Resolved {
  const path = module.startsWith('file:') ? fileURLToPath(module) : resolve(directory, module);
  if (statSync(path, { throwIfNoEntry: false })?.isFile() === true) return { module: realpathSync(path) };
  if (isAbsolute(module) || /^(\.\.?([\\/]|$)|file:)/.test(module)) {
    if (existsSync(join(path, 'package.json'))) return resolveInPackage(path, '.');
    throw new Error(existsSync(path) ? `${path} is neither a file nor a package` : `${path} does not exist`);
  }
  const [, name = module, subpath = ''] = PACKAGE_SPECIFIER.exec(module) ?? [];
  const program = dirname(fileURLToPath(import.meta.url));
  const found = [resolve(directory), program]
    .flatMap(ancestorsOf)
    .map((ancestor) => join(ancestor, 'node_modules', name))
    .find((candidate) => existsSync(join(candidate, 'package.json')));
  if (found !== undefined) return resolveInPackage(found, `.${subpath}`);
  throw new Error(
    `there is no file ${path}, and no package "${name}" in node_modules of ${resolve(directory)}, its parents or the program`,
  );
}

const ancestorsOf = (path: string): readonly string[] =>
  dirname(path) === path ? [path] : [path, ...ancestorsOf(dirname(path))];

const MANIFEST = v.looseObject({ name: lenient.optional(v.string()), version: lenient.optional(v.string()) });

function resolveInPackage(directory: string, subpath: string): Resolved {
  const manifestFile = join(directory, 'package.json');
  try {
    const manifest = decodeJson(MANIFEST, readFileSync(manifestFile, 'utf8'), { subject: 'package.json' });
    const { name = directory, version, ...rest } = manifest;
    // Without `exports`, the rules of `require` apply: `main`, `index.js`, and optional file extensions.
    const entry = exportedFile({ ...rest, name }, subpath) ?? (subpath === '.' ? './' : subpath);
    const module = createRequire(manifestFile).resolve(entry);
    return version === undefined ? { module } : { module, package: { name, version } };
  } catch (cause) {
    throw new Error(`cannot use the package in ${directory}: ${errorMessage(cause).split('\n')[0]}`, { cause });
  }
}

/** `require.resolve` cannot find entries that exist only for `import`, and `import.meta.resolve` takes no directory. */
function exportedFile(manifest: Package, subpath: string): string | undefined {
  try {
    return exportsOf(manifest, subpath)?.[0];
  } catch {
    // The package may have an entry only for `require`.
    return exportsOf(manifest, subpath, { require: true })?.[0];
  }
}
