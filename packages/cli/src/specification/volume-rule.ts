import type { BlockRule } from './block-reader.js';

export const textKey = (json: string) => ({ json, kind: 'text' }) as const;

/** What the files of host volumes and CSI volumes have in common. */
export const VOLUME_RULE = {
  keys: {
    id: textKey('ID'),
    name: textKey('Name'),
    type: textKey('Type'),
    namespace: textKey('Namespace'),
    plugin_id: textKey('PluginID'),
    parameters: { json: 'Parameters', kind: 'textMap' },
  },
  blocks: {
    capability: {
      json: 'RequestedCapabilities',
      isList: true,
      block: { keys: { access_mode: textKey('AccessMode'), attachment_mode: textKey('AttachmentMode') } },
    },
  },
} as const satisfies BlockRule;
