// Bundles the JavaScript of `lmdb`, so that users install only the binary for their platform. The package itself has an
// install script, which pnpm refuses to run.
import { createRequire } from 'node:module';

/** Loads the binary that fits this version of Node, or the one for every version. */
const LOADER = `
import { createRequire } from 'node:module';
const load = createRequire(import.meta.url);
function libc() {
  if (process.platform !== 'linux') return '';
  process.report.excludeNetwork = true;
  return process.report.getReport().header.glibcVersionRuntime === undefined ? '.musl' : '.glibc';
}
export default function loadBinary() {
  const directory = '@lmdb/lmdb-' + process.platform + '-' + process.arch;
  const suffix = libc() + '.node';
  try {
    return load(directory + '/node.abi' + process.versions.modules + suffix);
  } catch (error) {
    if (error.code !== 'MODULE_NOT_FOUND') throw error;
    return load(directory + '/node.napi' + suffix);
  }
}`;

/**
 * An esbuild plugin that replaces the loader of `lmdb`, which looks for the binary in its own package directory. It also keeps the
 * module that reads keys in a scope of its own: that module evaluates code which uses its variables by name, and esbuild renames
 * the variables of ES modules.
 */
export const lmdbBinary = {
  name: 'lmdb binary',
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^node-gyp-build-optional-packages$/ }, ({ path, importer }) =>
      /[\\/]lmdb[\\/]/.test(importer) ? { path, namespace: 'lmdb-binary' } : undefined,
    );
    onLoad({ filter: /.*/, namespace: 'lmdb-binary' }, () => ({ contents: LOADER, loader: 'js' }));
    onResolve({ filter: /^ordered-binary(\/index\.js)?$/ }, ({ path, importer }) => ({
      path: createRequire(importer).resolve(path),
    }));
  },
};
