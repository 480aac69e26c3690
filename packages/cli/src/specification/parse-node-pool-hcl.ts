import { NODE_POOL_WIRE, type NodePool } from '@steppe/domain';
import { parseHcl1 } from '@steppe/hcl';
import { syntaxError } from '@steppe/hcl/internal';
import { readBlock, type BlockRule } from './block-reader.js';

const NODE_POOL_RULE: BlockRule = {
  keys: {
    description: { json: 'Description', kind: 'text' },
    meta: { json: 'Meta', kind: 'textMap' },
    // `NODE_POOL_WIRE` reads the duration.
    node_identity_ttl: { json: 'NodeIdentityTTL', kind: 'text' },
  },
  blocks: {
    scheduler_config: {
      json: 'SchedulerConfiguration',
      block: {
        keys: {
          scheduler_algorithm: { json: 'SchedulerAlgorithm', kind: 'text' },
          memory_oversubscription_enabled: { json: 'MemoryOversubscriptionEnabled', kind: 'flag' },
        },
      },
    },
  },
};
const FILE_RULE: BlockRule = {
  keys: {},
  blocks: { node_pool: { json: 'Pools', block: NODE_POOL_RULE, label: 'Name', isList: true } },
};

/** Reads a `node_pool "<name>"` block. @throws HCL_SYNTAX with line and column, also if there is not exactly one */
export function parseNodePoolHcl(source: string): NodePool {
  const { Pools = [] } = readBlock(parseHcl1(source), FILE_RULE, 'the file');
  const [pool, second] = [Pools].flat();
  if (pool === undefined || second !== undefined) {
    throw syntaxError({ line: 1, column: 1 }, "there must be one 'node_pool' block");
  }
  return NODE_POOL_WIRE.decode(pool, 'NodePool');
}
