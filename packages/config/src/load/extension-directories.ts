import { dirname, resolve } from 'node:path';
import type { Layer, NamedLayer } from '../schema/layer.js';

/** Makes the modules of `extension` blocks relative to the file that names them. */
export function withExtensionDirectories(layer: Layer, file: string): Layer {
  const blocks = layer['extension'] as readonly NamedLayer[] | undefined;
  if (blocks === undefined) return layer;
  const extension = blocks.map(({ name, settings }) => {
    const { module = '', directory = '' } = settings as { readonly module?: string; readonly directory?: string };
    const located = module === '' && directory === '' ? {} : { directory: resolve(dirname(file), directory) };
    return { name, settings: { ...settings, ...located } };
  });
  return { ...layer, extension };
}
