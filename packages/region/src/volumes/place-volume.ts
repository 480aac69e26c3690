import type { DynamicVolume, Node } from '@steppe/domain';
import { ALL_NODE_POOL } from '@steppe/domain';
import { ConditionCache, isReady, meets } from '@steppe/scheduler';
import type { StateReader } from '@steppe/state';
import { HOST_VOLUMES, NODES } from '@steppe/state';
import { goQuote } from '@steppe/values';
import { regionError } from '../errors.js';

/** The node attribute that announces a volume plugin; its value is the plugin's version. */
const pluginAttribute = (plugin: string): string => `plugins.host_volume.${plugin}.version`;

/** Selects the node for a new volume. @throws VOLUME_REFUSED with the counts of filtered nodes */
export function nodeForVolume(reader: StateReader, volume: DynamicVolume): Pick<DynamicVolume, 'nodeId' | 'nodePool'> {
  const { name, nodeId, nodePool, constraints, pluginId } = volume;
  const cache = new ConditionCache();
  const count = { existing: 0, infeasible: 0 };
  for (const node of reader.rows(NODES)) {
    if (!isReady(node) || (nodeId !== '' && node.id !== nodeId)) continue;
    if (nodePool !== '' && nodePool !== ALL_NODE_POOL && node.nodePool !== nodePool) continue;
    const hasPlugin = pluginId === '' || pluginAttribute(pluginId) in node.attributes;
    if (!hasPlugin || !constraints.every((constraint) => meets(constraint, node, cache))) count.infeasible += 1;
    else if (hasVolume(reader, node, name)) count.existing += 1;
    else return { nodeId: node.id, nodePool: node.nodePool };
  }
  const reasons = [
    `${count.existing} nodes had existing volume`,
    '0 nodes filtered by node pool governance',
    `${count.infeasible} nodes were infeasible`,
  ];
  throw regionError(
    'VOLUME_REFUSED',
    `could not place volume ${goQuote(name)}: no node meets constraints: ${reasons.join(', ')}`,
  );
}

/** Names are unique on a node, including volumes from its configuration. */
const hasVolume = (reader: StateReader, { id, hostVolumes = {} }: Node, name: string): boolean =>
  (Object.hasOwn(hostVolumes, name) && hostVolumes[name]?.created === undefined) ||
  [...reader.find(HOST_VOLUMES, 'node', id)].some((volume) => volume.name === name);
