import type { NodeRegistration } from './node.js';

/** Set to `space` or `inodes` while a node is short of them. It is unique, so that the node keeps its computed class. */
export const DISK_PRESSURE_ATTRIBUTE = 'unique.storage.pressure';

/** Begins the status description of such a node. Lists of nodes have the description, but no attributes. */
export const DISK_PRESSURE_PREFIX = 'Disk pressure: ';

export const hasDiskPressure = ({ attributes }: Pick<NodeRegistration, 'attributes'>): boolean =>
  attributes[DISK_PRESSURE_ATTRIBUTE] !== undefined;
