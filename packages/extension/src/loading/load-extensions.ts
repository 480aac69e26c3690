import { isAbsolute } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Extension, ExtensionContext, ExtensionSource, LoadedExtension } from '../definition/extension.js';

/** Imports extensions in order, and calls their default exports. */
export async function loadExtensions(
  sources: readonly ExtensionSource[],
  where: Pick<ExtensionContext, 'runsIn' | 'roles'>,
): Promise<readonly LoadedExtension[]> {
  const loaded: LoadedExtension[] = [];
  for (const source of sources) {
    const { name, module, config } = source;
    const url = isAbsolute(module) ? pathToFileURL(module).href : module;
    const { default: extension } = (await import(url)) as { readonly default: Extension };
    loaded.push({ ...source, modules: [await extension({ name, config, ...where })].flat() });
  }
  return loaded;
}
