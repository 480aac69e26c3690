// Builds the web console into a directory, from where agents serve it.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';

const source = fileURLToPath(new URL('../../apps/console/src/', import.meta.url));

/** @returns what esbuild knows about the bundle */
export async function bundleConsole(target) {
  const { metafile } = await build({
    entryPoints: { main: join(source, 'main.tsx'), style: join(source, 'style.css'), icon: join(source, 'icon.svg') },
    outdir: target,
    // Agents let browsers keep these files for ever.
    entryNames: '[name]-[hash]',
    chunkNames: 'part-[hash]',
    assetNames: '[name]-[hash]',
    loader: { '.svg': 'copy', '.woff2': 'file' },
    bundle: true,
    splitting: true,
    minify: true,
    format: 'esm',
    platform: 'browser',
    target: 'es2022',
    jsx: 'automatic',
    jsxImportSource: 'preact',
    conditions: ['@steppe/source'],
    metafile: true,
    logLevel: 'warning',
  });
  const built = Object.keys(metafile.outputs).map((file) => basename(file));
  const fileOf = (name) => built.find((file) => file.startsWith(`${name}-`));
  const page = readFileSync(join(source, 'index.html'), 'utf8')
    .replace('ICON', fileOf('icon'))
    .replace('STYLE', fileOf('style'))
    .replace('SCRIPT', fileOf('main'));
  mkdirSync(target, { recursive: true });
  writeFileSync(join(target, 'index.html'), page);
  return metafile;
}
