// Writes the files of a tarball into a directory.
import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { build } from 'esbuild';
import { COMMONJS, commonJsPath, isOnlyEsModule, writeCommonJs } from './commonjs.mjs';
import { copyDeclarations } from './declarations.mjs';
import { isIncluded } from './included-libraries.mjs';
import { inlineOptionalPeers } from './inline-peers.mjs';
import { writeLicenses } from './licenses.mjs';
import { lmdbBinary } from './lmdb-binary.mjs';
import { mergedPath, mergeModules } from './merge-modules.mjs';
import { partsOf } from './package-parts.mjs';
import { readPublishedModule } from './service-classes.mjs';
import { isMerged } from './workspace.mjs';

/** Shell scripts that the command line reads when it runs. */
const SCRIPTS = 'src/machine/scripts';

/**
 * Writes the files of a library package: the modules that its entries reach, as ES modules and as CommonJS, with their types.
 * @param target - an empty directory
 * @returns the fields of its manifest that depend on these files
 */
export async function stagePackage(source, target) {
  const { directory, manifest } = source;
  const merges = isMerged(source);
  const all = [...Object.entries(manifest.exports), ...partsOf(directory)];
  // Programs that agents start. Nobody imports them, so they have no CommonJS form and no types.
  const programs = all.filter(([name]) => name.startsWith('./programs/'));
  const entries = all.filter((entry) => !programs.includes(entry));
  const filesOf = (some) => some.map(([, files]) => files);

  const { files, metafiles: bundled = [] } = merges
    ? await mergeModules(directory, filesOf(entries), target)
    : { files: await readModules(source, filesOf(entries)) };
  for (const [file, text] of [...files, ...(await readModules(source, filesOf(programs)))]) {
    mkdirSync(dirname(join(target, file)), { recursive: true });
    writeFileSync(join(target, file), text);
  }
  if (existsSync(join(directory, SCRIPTS)))
    cpSync(join(directory, SCRIPTS), join(target, SCRIPTS), { recursive: true });
  const modules = new Map([...files].filter(([file]) => !file.endsWith('.map')));
  bundled.push(...(await writeCommonJs({ directory, modules, target })));
  copyDeclarations({ directory, entries: filesOf(entries), target, includesLibraries: merges });

  const exports = entries.map(([name, { types, default: compiled }]) => {
    const script = merges ? mergedPath(compiled) : compiled;
    return [
      name,
      {
        import: { types, default: script },
        require: { types: commonJsPath(types), default: commonJsPath(script) },
      },
    ];
  });
  const external = Object.keys(manifest.dependencies ?? {});
  const imports = {};
  for (const [name, library] of Object.entries(manifest.imports ?? {})) {
    const { entry, metafile } = await bundleLibrary({ library, directory, target, external });
    imports[name] = entry;
    bundled.push(metafile);
  }
  if (bundled.length > 0) writeLicenses(bundled, join(target, 'dist/LICENSES.txt'));
  return {
    exports: {
      ...Object.fromEntries(exports),
      ...Object.fromEntries(programs.map(([name, { default: script }]) => [name, script])),
      './package.json': './package.json',
    },
    ...(manifest.imports !== undefined && { imports }),
    ...(merges && {
      dependencies: Object.fromEntries(Object.entries(manifest.dependencies).filter(([name]) => !isIncluded(name))),
    }),
  };
}

/**
 * Writes the files of an app: bundles that contain everything, and the types of its library entry. These refer to the
 * packages, so that an agent from the bundle has the same types as one that a program composes itself.
 * @param target - an empty directory
 * @returns the fields of its manifest that depend on these files
 */
export async function stageApp({ directory, manifest }, target) {
  cpSync(join(directory, 'dist/bundle'), join(target, 'dist/bundle'), { recursive: true });
  const { '.': main, ...tools } = manifest.exports;
  copyDeclarations({ directory, entries: [main, ...Object.values(tools)], target });
  const entryOf = ({ types }, module, commonJs) => ({
    import: { types, default: module },
    require: { types: commonJsPath(types), default: commonJs },
  });
  const exports = { '.': entryOf(main, './dist/bundle/index.mjs', './dist/bundle/index.cjs') };
  // Each further entry is a tool in one module. Both of its forms are in `dist`, because it finds the bundle by its own path.
  for (const [name, tool] of Object.entries(tools)) {
    const commonJs = tool.default.replace(/\.js$/, '.cjs');
    const source = join(directory, tool.default);
    await build({ ...COMMONJS, entryPoints: [source], packages: 'external', outfile: join(target, commonJs) });
    writeFileSync(join(target, tool.default), readFileSync(source, 'utf8').replace(/^\/\/# sourceMappingURL=.*/m, ''));
    exports[name] = entryOf(tool, tool.default, commonJs);
  }
  return { exports: { ...exports, './package.json': './package.json' } };
}

/** Reads the compiled modules that entries import, directly or not, and their source maps, by their paths in the package. */
async function readModules({ directory, manifest }, entries) {
  const { metafile } = await build({
    absWorkingDir: directory,
    entryPoints: entries.map(({ default: script }) => script),
    outdir: 'unused',
    write: false,
    metafile: true,
    bundle: true,
    packages: 'external',
    format: 'esm',
    platform: 'node',
    logLevel: 'error',
  });
  const modules = Object.keys(metafile.inputs);
  const inlined = await inlineOptionalPeers({ directory, manifest }, modules);
  const files = new Map();
  for (const module of modules) {
    const path = join(directory, module);
    files.set(module, inlined.get(path) ?? readPublishedModule(path));
    if (existsSync(`${path}.map`)) files.set(`${module}.map`, readFileSync(`${path}.map`, 'utf8'));
  }
  return files;
}

const REQUIRE =
  "import { createRequire as createRequireOfBundle } from 'node:module'; const require = createRequireOfBundle(import.meta.url);";

/**
 * Bundles a library that users cannot install as it is, in both module formats.
 * @param directory - the package that uses it
 * @param external - the dependencies of that package, which the bundle shares with it
 * @returns the entry of the package's `imports` that replaces the library, and what esbuild knows about the larger bundle
 */
async function bundleLibrary({ library, directory, target, external }) {
  const common = {
    stdin: { contents: `export * from '${library}';`, resolveDir: directory },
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
  const imported = new Set(Object.values(metafile.outputs).flatMap(({ imports }) => imports.map(({ path }) => path)));
  const required = external.filter(
    (name) => !imported.has(name) || !isOnlyEsModule(name, join(directory, 'package.json')),
  );
  const commonJs = await build({ ...common, ...COMMONJS, external: required, outfile: join(target, `${file}.cjs`) });
  return { entry: { import: `${file}.mjs`, require: `${file}.cjs` }, metafile: commonJs.metafile };
}
