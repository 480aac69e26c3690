import { parseHcl1 } from '@steppe/hcl';
import { readBlock, type BlockRule, type JsonBlock } from '../specification/block-reader.js';
import { parseByteSize } from '../values/byte-size.js';
import { DYNAMIC_VOLUME_WIRE, type DynamicVolume } from './dynamic-volume.js';

const text = (json: string) => ({ json, kind: 'text' }) as const;

const VOLUME_RULE: BlockRule = {
  keys: {
    id: text('ID'),
    name: text('Name'),
    type: text('Type'),
    namespace: text('Namespace'),
    plugin_id: text('PluginID'),
    node_id: text('NodeID'),
    node_pool: text('NodePool'),
    host_path: text('HostPath'),
    capacity: text('CapacityBytes'),
    capacity_min: text('RequestedCapacityMinBytes'),
    capacity_max: text('RequestedCapacityMaxBytes'),
    parameters: { json: 'Parameters', kind: 'textMap' },
  },
  blocks: {
    capability: {
      json: 'RequestedCapabilities',
      isList: true,
      block: { keys: { access_mode: text('AccessMode'), attachment_mode: text('AttachmentMode') } },
    },
    constraint: {
      json: 'Constraints',
      isList: true,
      block: {
        keys: { attribute: text('LTarget'), value: text('RTarget'), operator: text('Operand') },
        finish: (block: JsonBlock): JsonBlock => ({ Operand: '=', ...block }),
      },
    },
  },
  finish: (block: JsonBlock): JsonBlock => {
    const sizes = Object.entries(block).filter(([name]) => name.endsWith('Bytes'));
    return { ...block, ...Object.fromEntries(sizes.map(([name, size]) => [name, parseByteSize(String(size))])) };
  },
};

/** A host volume, or a volume of a type that Steppe does not support. */
export interface VolumeFile {
  /** `host` unless the file says otherwise. */
  readonly type: string;
  readonly volume: DynamicVolume;
}

/** Reads the definition of a volume. @throws HCL_SYNTAX with line and column, BYTE_SIZE_INVALID */
export function parseVolumeHcl(source: string): VolumeFile {
  const { Type = 'host', ...block } = readBlock(parseHcl1(source), VOLUME_RULE, 'the file');
  return { type: String(Type), volume: DYNAMIC_VOLUME_WIRE.decode(block, 'Volume') };
}
