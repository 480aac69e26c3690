import * as v from 'valibot';
import { count, fields, list, name, record, time, truncatedText, type Infer } from '../schema/schema-parts.js';

/** The names of the CSI specification, such as `PUBLISH_UNPUBLISH_VOLUME` or `STAGE_UNSTAGE_VOLUME`. */
const capabilities = list(name, 64);

export const CSI_CONTROLLER_PLUGIN = fields({
  allocId: name,
  healthy: v.boolean(),
  healthDescription: truncatedText(1_024),
  /** When one of these fields last changed, Unix milliseconds. */
  updateTimeMs: time,
  provider: name,
  providerVersion: name,
  /** Whether the plugin has a controller service, in this task or in another. */
  requiresController: v.boolean(),
  requiresTopologies: v.boolean(),
  capabilities,
});
/** The controller service of a CSI plugin on a node. */
export interface CsiControllerPlugin extends Infer<typeof CSI_CONTROLLER_PLUGIN> {}

export const CSI_NODE_PLUGIN = fields({
  ...CSI_CONTROLLER_PLUGIN.entries,
  /** The storage system's ID of the node. */
  externalNodeId: name,
  /** 0 for no limit. */
  maxVolumes: count,
  /** The segments of the node's topology. */
  topology: record(name),
});
/** The node service of a CSI plugin on a node. */
export interface CsiNodePlugin extends Infer<typeof CSI_NODE_PLUGIN> {}
