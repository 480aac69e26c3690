import { parseByteSize } from '@steppe/domain';
import { DYNAMIC_VOLUME_WIRE, type DynamicVolume } from '@steppe/domain/internal';
import { parseHcl1 } from '@steppe/hcl';
import { readBlock, type BlockRule, type JsonBlock } from './block-reader.js';
import { textKey, VOLUME_RULE } from './volume-rule.js';

const RULE: BlockRule = {
  keys: {
    ...VOLUME_RULE.keys,
    node_id: textKey('NodeID'),
    node_pool: textKey('NodePool'),
    host_path: textKey('HostPath'),
    capacity: textKey('CapacityBytes'),
    capacity_min: textKey('RequestedCapacityMinBytes'),
    capacity_max: textKey('RequestedCapacityMaxBytes'),
  },
  blocks: {
    ...VOLUME_RULE.blocks,
    constraint: {
      json: 'Constraints',
      isList: true,
      block: {
        keys: { attribute: textKey('LTarget'), value: textKey('RTarget'), operator: textKey('Operand') },
        finish: (block: JsonBlock): JsonBlock => ({ Operand: '=', ...block }),
      },
    },
  },
  finish: (block: JsonBlock): JsonBlock => {
    const sizes = Object.entries(block).filter(([name]) => name.endsWith('Bytes'));
    return { ...block, ...Object.fromEntries(sizes.map(([name, size]) => [name, parseByteSize(String(size))])) };
  },
};

/** The file of a host volume. */
export interface VolumeFile {
  /** `host` unless the file says otherwise. */
  readonly type: string;
  readonly volume: DynamicVolume;
}

/** Reads the definition of a volume. @throws HCL_SYNTAX with line and column, BYTE_SIZE_INVALID */
export function parseVolumeHcl(source: string): VolumeFile {
  const { Type = 'host', ...block } = readBlock(parseHcl1(source), RULE, 'the file');
  return { type: String(Type), volume: DYNAMIC_VOLUME_WIRE.decode(block, 'Volume') };
}
