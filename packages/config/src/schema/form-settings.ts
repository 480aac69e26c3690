import { parseHcl1 } from '@steppe/hcl';
import { decodeDocument } from './decode.js';
import { defaultsOf, type Block, type ConfigOf, type FreeForm } from './field.js';
import type { Layer } from './layer.js';
import { mergeLayers } from './merge.js';

/**
 * Decodes a block that the configuration stores in raw form, and applies the defaults.
 * @param key - the key of the block, for messages
 * @throws CONFIG_KEY_UNKNOWN, CONFIG_VALUE_INVALID for an invalid configuration built in code
 */
export function formSettings<B extends Block>(form: FreeForm, settings: B, key: string): ConfigOf<B> {
  return mergeLayers(defaultsOf(settings), formLayer(form, settings, key), settings);
}

/** The settings that such a block contains. */
export const formLayer = (form: FreeForm, settings: Block, key: string): Layer =>
  [form]
    .flat()
    .map((part) => decodeDocument(parseHcl1(JSON.stringify(part ?? {})), settings, key))
    .reduce((merged, layer) => mergeLayers(merged, layer, settings), {});
