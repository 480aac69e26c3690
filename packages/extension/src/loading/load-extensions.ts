import type { ExtensionContext, ExtensionSource, LoadedExtension } from '../definition/extension.js';
import type { LoadOptions } from './load-extension.js';

/**
 * Imports extensions in order, and calls their default exports.
 * @throws EXTENSION_NOT_LOADED naming the first that fails
 */
export async function loadExtensions(
  sources: readonly ExtensionSource[],
  where: Pick<ExtensionContext, 'runsIn' | 'roles'>,
  options: LoadOptions = {},
): Promise<readonly LoadedExtension[]> {
  if (sources.length === 0) return [];
  const { loadExtension } = await import('./load-extension.js');
  const loaded: LoadedExtension[] = [];
  for (const source of sources) loaded.push(await loadExtension(source, where, options));
  return loaded;
}
