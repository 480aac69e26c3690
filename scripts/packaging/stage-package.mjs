import { copyFileSync, existsSync, mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { bundleLibrary } from './bundle-library.mjs';
import { commonJsPath, writeCommonJs } from './commonjs.mjs';
import { copyDeclarations } from './declarations.mjs';
import { writeLicenses } from './licenses.mjs';
import { modulesOf } from './modules.mjs';

/**
 * Writes the files of a library package: the modules that its entries reach, as ES modules and as CommonJS, with their types.
 * @param target - an empty directory
 * @returns the fields of its manifest that depend on these files
 */
export async function stagePackage({ folder, manifest }, target) {
  const all = Object.entries(manifest.exports);
  // Programs that agents start. Nobody imports them, so they have no CommonJS form and no types.
  const programs = all.filter(([name]) => name.startsWith('./programs/'));
  const entries = all.filter((entry) => !programs.includes(entry));
  const modulesBehind = (some) =>
    modulesOf(
      folder,
      some.map(([, { default: script }]) => script),
    );
  const modules = await modulesBehind(all);
  for (const module of modules) {
    mkdirSync(dirname(join(target, module)), { recursive: true });
    for (const file of [module, `${module}.map`]) {
      if (existsSync(join(folder, file))) copyFileSync(join(folder, file), join(target, file));
    }
  }
  const bundled = await writeCommonJs({ folder, modules: await modulesBehind(entries), target });

  const declarations = entries.map(([, { types }]) => types);
  copyDeclarations({ folder, entries: declarations, target });
  copyDeclarations({ folder, entries: declarations, target, rename: commonJsPath });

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
    const { entry, metafile } = await bundleLibrary({ library, folder, target, external });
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
