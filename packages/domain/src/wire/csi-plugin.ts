import type { CsiControllerPlugin, CsiNodePlugin } from '../csi/plugin-instance.js';
import { computed, field, optionalField } from './computed-object.js';
import { FLAG, INTEGER, mapOf, orNull, TEXT, TIME } from './json-schema.js';

/** Stands for 2^63 - 1, which a double would round up beyond the `int64` of Go clients. */
const NO_LIMIT = 2 ** 63 - 1_024;

const supports = (capability: string) =>
  field(FLAG, ({ capabilities }: CsiControllerPlugin) => capabilities.includes(capability));

export const CSI_TOPOLOGY_JSON = computed<Readonly<Record<string, string>>>('CSITopology')({
  Segments: field(mapOf(TEXT), (segments) => segments),
});

const CONTROLLER_INFO = computed<CsiControllerPlugin>('CSIControllerInfo')({
  SupportsAttachDetach: supports('PUBLISH_UNPUBLISH_VOLUME'),
  SupportsClone: supports('CLONE_VOLUME'),
  SupportsCondition: supports('VOLUME_CONDITION'),
  SupportsCreateDelete: supports('CREATE_DELETE_VOLUME'),
  SupportsCreateDeleteSnapshot: supports('CREATE_DELETE_SNAPSHOT'),
  SupportsExpand: supports('EXPAND_VOLUME'),
  SupportsGet: supports('GET_VOLUME'),
  SupportsGetCapacity: supports('GET_CAPACITY'),
  SupportsListSnapshots: supports('LIST_SNAPSHOTS'),
  SupportsListVolumes: supports('LIST_VOLUMES'),
  SupportsListVolumesAttachedNodes: supports('LIST_VOLUMES_PUBLISHED_NODES'),
  SupportsReadOnlyAttach: supports('PUBLISH_READONLY'),
});

const NODE_INFO = computed<CsiNodePlugin>('CSINodeInfo')({
  AccessibleTopology: field(orNull(CSI_TOPOLOGY_JSON), ({ topology }) =>
    Object.keys(topology).length === 0 ? null : topology,
  ),
  ID: field(TEXT, (plugin) => plugin.externalNodeId),
  MaxVolumes: field(INTEGER, (plugin) => plugin.maxVolumes || NO_LIMIT),
  RequiresNodeStageVolume: supports('STAGE_UNSTAGE_VOLUME'),
  SupportsCondition: supports('VOLUME_CONDITION'),
  SupportsExpand: supports('EXPAND_VOLUME'),
  SupportsStats: supports('GET_VOLUME_STATS'),
});

/** The controller service or the node service of a plugin, on one node. */
export const CSI_INFO_JSON = computed<readonly [id: string, plugin: CsiControllerPlugin | CsiNodePlugin]>('CSIInfo')({
  AllocID: field(TEXT, ([, plugin]) => plugin.allocId),
  ControllerInfo: optionalField(CONTROLLER_INFO, ([, plugin]) => ('externalNodeId' in plugin ? undefined : plugin)),
  HealthDescription: field(TEXT, ([, plugin]) => plugin.healthDescription),
  Healthy: field(FLAG, ([, plugin]) => plugin.healthy),
  NodeInfo: optionalField(NODE_INFO, ([, plugin]) => ('externalNodeId' in plugin ? plugin : undefined)),
  PluginID: field(TEXT, ([id]) => id),
  Provider: field(TEXT, ([, plugin]) => plugin.provider),
  ProviderVersion: field(TEXT, ([, plugin]) => plugin.providerVersion),
  RequiresControllerPlugin: field(FLAG, ([, plugin]) => plugin.requiresController),
  RequiresTopologies: field(FLAG, ([, plugin]) => plugin.requiresTopologies),
  UpdateTime: field(TIME, ([, plugin]) => plugin.updateTimeMs),
});
