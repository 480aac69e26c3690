import { join } from 'node:path';
import { build } from 'esbuild';
import { COMMONJS } from './commonjs.mjs';
import { lmdbBinary } from './lmdb-binary.mjs';

const REQUIRE =
  "import { createRequire as createRequireOfBundle } from 'node:module'; const require = createRequireOfBundle(import.meta.url);";

/**
 * Bundles a library that users cannot install as it is, in both module formats.
 * @param folder - the package that uses it
 * @param external - the dependencies of that package, which the bundle shares with it
 * @returns the entry of the package's `imports` that replaces the library, and what esbuild knows about the bundle
 */
export async function bundleLibrary({ library, folder, target, external }) {
  const common = {
    stdin: { contents: `export * from '${library}';`, resolveDir: folder },
    bundle: true,
    external,
    platform: 'node',
    target: 'node20.19',
    metafile: true,
    plugins: [lmdbBinary],
    logLevel: 'warning',
  };
  const file = `./dist/vendor/${library}`;
  const { metafile } = await build({
    ...common,
    format: 'esm',
    outfile: join(target, `${file}.mjs`),
    banner: { js: REQUIRE },
  });
  await build({ ...common, ...COMMONJS, outfile: join(target, `${file}.cjs`) });
  return { entry: { import: `${file}.mjs`, require: `${file}.cjs` }, metafile };
}
