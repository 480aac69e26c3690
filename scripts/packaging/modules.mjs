import { build } from 'esbuild';

/**
 * Lists the compiled modules of a package that its entries import, directly or not.
 * @param directory - the package, which `entries` and the result are relative to
 */
export async function modulesOf(directory, entries) {
  const { metafile } = await build({
    absWorkingDir: directory,
    entryPoints: entries,
    outdir: 'unused',
    write: false,
    metafile: true,
    bundle: true,
    packages: 'external',
    format: 'esm',
    platform: 'node',
    logLevel: 'error',
  });
  return Object.keys(metafile.inputs);
}
