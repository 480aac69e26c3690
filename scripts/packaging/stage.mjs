// Writes the files of a tarball into a directory.
import { copyFileSync, cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { build } from 'esbuild';
import { COMMONJS, commonJsPath, writeCommonJs } from './commonjs.mjs';
import { inlineOptionalPeers } from './inline-peers.mjs';
import { writeLicenses } from './licenses.mjs';
import { lmdbBinary } from './lmdb-binary.mjs';
import { readPublishedModule } from './service-classes.mjs';

/**
 * Writes the files of a library package: the modules that its entries reach, as ES modules and as CommonJS, with their types.
 * @param target - an empty directory
 * @returns the fields of its manifest that depend on these files
 */
export async function stagePackage({ directory, manifest }, target) {
  const all = Object.entries(manifest.exports);
  // Programs that agents start. Nobody imports them, so they have no CommonJS form and no types.
  const programs = all.filter(([name]) => name.startsWith('./programs/'));
  const entries = all.filter((entry) => !programs.includes(entry));
  const modulesBehind = (some) =>
    modulesOf(
      directory,
      some.map(([, { default: script }]) => script),
    );
  const modules = await modulesBehind(all);
  for (const module of modules) {
    mkdirSync(dirname(join(target, module)), { recursive: true });
    writeFileSync(join(target, module), readPublishedModule(join(directory, module)));
    const map = `${module}.map`;
    if (existsSync(join(directory, map))) copyFileSync(join(directory, map), join(target, map));
  }
  const inlined = await inlineOptionalPeers({ directory, manifest }, modules);
  for (const [file, text] of inlined) writeFileSync(join(target, relative(directory, file)), text);
  const bundled = await writeCommonJs({ directory, modules: await modulesBehind(entries), target, inlined });

  const declarations = entries.map(([, { types }]) => types);
  copyDeclarations({ directory, entries: declarations, target });
  copyDeclarations({ directory, entries: declarations, target, rename: commonJsPath });

  const exports = entries.map(([name, { types, default: script }]) => [
    name,
    {
      import: { types, default: script },
      require: { types: commonJsPath(types), default: commonJsPath(script) },
    },
  ]);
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
  };
}

/**
 * Writes the files of an app: bundles that contain everything, and the types of its library entry. These refer to the
 * packages, so that an agent from the bundle has the same types as one that a program composes itself.
 * @param target - an empty directory
 * @returns the fields of its manifest that depend on these files
 */
export function stageApp({ directory }, target) {
  cpSync(join(directory, 'dist/bundle'), join(target, 'dist/bundle'), { recursive: true });
  const types = './dist/index.d.ts';
  copyDeclarations({ directory, entries: [types], target });
  copyDeclarations({ directory, entries: [types], target, rename: commonJsPath });
  return {
    exports: {
      '.': {
        import: { types, default: './dist/bundle/index.mjs' },
        require: { types: commonJsPath(types), default: './dist/bundle/index.cjs' },
      },
      './package.json': './package.json',
    },
  };
}

/**
 * Lists the compiled modules of a package that its entries import, directly or not.
 * @param directory - the package, which `entries` and the result are relative to
 */
async function modulesOf(directory, entries) {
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

/** Relative module names in declarations: `from './x.js'`, `import("./x.js")`. */
const RELATIVE_IMPORT = /(?<=\bfrom\s+|\bimport\()(['"])(\.[^'"]+)\1/g;

/**
 * Copies declaration files together with all files that they import.
 * @param entries - files to begin with, relative to `directory`
 * @param rename - changes the paths of files and the names of the modules that they import
 */
function copyDeclarations({ directory, entries, target, rename = (path) => path }) {
  const waiting = [...entries];
  const seen = new Set(waiting);
  for (const file of waiting) {
    const text = readFileSync(join(directory, file), 'utf8')
      .replace(/^\/\/# sourceMappingURL=.*\n?/m, '')
      // Polyfills without types.
      .replace(/^import ['"][^'".]+['"];\n/gm, '');
    const copy = text.replace(RELATIVE_IMPORT, (_match, quote, name) => {
      const imported = join(dirname(file), name.replace(/\.(c?)js$/, '.d.$1ts'));
      if (!seen.has(imported)) {
        seen.add(imported);
        waiting.push(imported);
      }
      return `${quote}${rename(name)}${quote}`;
    });
    const path = join(target, rename(file));
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, copy);
  }
}

const REQUIRE =
  "import { createRequire as createRequireOfBundle } from 'node:module'; const require = createRequireOfBundle(import.meta.url);";

/**
 * Bundles a library that users cannot install as it is, in both module formats.
 * @param directory - the package that uses it
 * @param external - the dependencies of that package, which the bundle shares with it
 * @returns the entry of the package's `imports` that replaces the library, and what esbuild knows about the bundle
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
  await build({ ...common, ...COMMONJS, outfile: join(target, `${file}.cjs`) });
  return { entry: { import: `${file}.mjs`, require: `${file}.cjs` }, metafile };
}
