import { isWriteClaim, REDACTED_MOUNT_FLAGS, type CsiReply } from '@steppe/domain/csi/internal';
import {
  absent,
  computed,
  CSI_INFO_JSON,
  CSI_TOPOLOGY_JSON,
  described,
  encoderOf,
  field,
  nested,
  sharedFields,
} from '@steppe/domain/internal';
import {
  FLAG,
  INTEGER,
  listOf,
  mapOf,
  named,
  objectOf,
  oneOf,
  orNull,
  TEXT,
  TIME,
  UNIX_TIME,
} from '@steppe/http/schema';
import type { CsiPluginStatus, CsiService, CsiVolumeStatus } from '@steppe/region/internal';
import type { CsiAttachmentRow, CsiVolumeRow } from '@steppe/state/internal';
import { ALLOCATION_STUB } from '../allocations/schemas.js';
import { READ_META } from '../shared/read-meta.js';

interface OfPlugin {
  readonly plugin: CsiPluginStatus;
}

interface WithAllocations {
  /** Encoded stubs. */
  readonly allocations?: readonly object[];
}

const TEXT_MAP = mapOf(TEXT);
const TOPOLOGIES = listOf(CSI_TOPOLOGY_JSON);
const ALLOCATION_IDS = mapOf<null, null>({ type: 'null' });
const ALLOCATIONS = { schema: listOf(ALLOCATION_STUB), encode: ({ allocations = [] }: WithAllocations) => allocations };

const nanoseconds = (ms: number): number => Math.trunc(ms) * 1_000_000;

const HEALTH = sharedFields<OfPlugin>()({
  ControllerRequired: field(FLAG, ({ plugin }) => plugin.requiresController),
  ControllersExpected: field(INTEGER, ({ plugin }) => plugin.controllers.expected),
  ControllersHealthy: field(INTEGER, ({ plugin }) => plugin.controllers.healthy),
  NodesExpected: field(INTEGER, ({ plugin }) => plugin.nodes.expected),
  NodesHealthy: field(INTEGER, ({ plugin }) => plugin.nodes.healthy),
  Provider: field(TEXT, ({ plugin }) => plugin.provider),
});

const PLUGIN_FIELDS = sharedFields<OfPlugin>()({
  ...HEALTH,
  CreateIndex: field(INTEGER, ({ plugin }) => plugin.createIndex),
  ID: field(TEXT, ({ plugin }) => plugin.id),
  ModifyIndex: field(INTEGER, ({ plugin }) => plugin.modifyIndex),
});

export const CSI_PLUGIN_STUB = computed<OfPlugin>('CSIPluginListStub')(PLUGIN_FIELDS);
export const encodePluginStub = encoderOf(CSI_PLUGIN_STUB);

const PLUGIN_JOB = computed<CsiService['jobs'][number]>('CSIPluginJob')({
  Expected: field(INTEGER, ({ expected }) => expected),
  ID: field(TEXT, ({ job }) => job.id),
  Namespace: field(TEXT, ({ job }) => job.namespace),
});

interface ShownPlugin extends OfPlugin, WithAllocations {
  readonly mayReadJobs: (namespace: string) => boolean;
}

const instancesOf = (service: 'controllers' | 'nodes') =>
  field(described(mapOf(CSI_INFO_JSON), 'By node ID.'), ({ plugin }: ShownPlugin) =>
    Object.fromEntries(plugin[service].instances.map((each) => [each.node.id, [plugin.id, each.plugin] as const])),
  );

const jobsOf = (service: 'controllers' | 'nodes') =>
  field(described(mapOf(mapOf(PLUGIN_JOB)), 'By namespace and job ID.'), ({ plugin, mayReadJobs }: ShownPlugin) => {
    const { jobs } = plugin[service];
    const namespaces = [...new Set(jobs.map(({ job }) => job.namespace))].filter(mayReadJobs);
    const byId = (namespace: string) =>
      Object.fromEntries(jobs.filter(({ job }) => job.namespace === namespace).map((each) => [each.job.id, each]));
    return Object.fromEntries(namespaces.map((namespace) => [namespace, byId(namespace)]));
  });

export const CSI_PLUGIN = computed<ShownPlugin>('CSIPlugin')({
  ...PLUGIN_FIELDS,
  Allocations: ALLOCATIONS,
  ControllerJobs: jobsOf('controllers'),
  Controllers: instancesOf('controllers'),
  CreateTime: field(UNIX_TIME, ({ plugin }) => nanoseconds(plugin.createTimeMs)),
  ModifyTime: field(UNIX_TIME, ({ plugin }) => nanoseconds(plugin.modifyTimeMs)),
  NodeJobs: jobsOf('nodes'),
  Nodes: instancesOf('nodes'),
  Version: field(TEXT, ({ plugin }) => plugin.version),
});
export const encodePlugin = encoderOf(CSI_PLUGIN);

const ATTACHMENT = computed<CsiAttachmentRow>('CSIAttachment')({
  NodeID: field(TEXT, ({ nodeId }) => nodeId),
  NodeName: field(TEXT, ({ nodeName }) => nodeName),
  Problem: field(described(TEXT, 'Why attaching or detaching has not finished.'), ({ problem }) => problem),
  Status: field(oneOf('attaching', 'attached', 'detaching'), ({ status }) => status),
});

const allocationIds = ({ claims }: CsiVolumeStatus, use: 'read' | 'write'): Record<string, null> =>
  Object.fromEntries(
    claims.filter(({ claim }) => isWriteClaim(claim) === (use === 'write')).map((each) => [each.allocation.id, null]),
  );

const mainClaim = ({ claims }: CsiVolumeStatus) =>
  (claims.find(({ claim }) => isWriteClaim(claim)) ?? claims[0])?.claim;

const isSchedulable = ({ volume, plugin: { nodes, controllers, requiresController } }: CsiVolumeStatus): boolean =>
  !volume.isDeleting && nodes.healthy > 0 && (!requiresController || controllers.healthy > 0);

const VOLUME_FIELDS = sharedFields<CsiVolumeStatus>()({
  ...HEALTH,
  AccessMode: field(described(TEXT, 'Of the current claims.'), (status) => mainClaim(status)?.accessMode ?? ''),
  AttachmentMode: field(TEXT, (status) => mainClaim(status)?.attachmentMode ?? ''),
  Attachments: field(listOf(ATTACHMENT), ({ attachments }) => attachments),
  CreateIndex: field(INTEGER, ({ volume }) => volume.createIndex),
  CreateTime: field(UNIX_TIME, ({ volume }) => nanoseconds(volume.createTimeMs)),
  Deleting: field(FLAG, ({ volume }) => volume.isDeleting),
  ExternalID: field(TEXT, ({ volume }) => volume.externalId),
  ID: field(TEXT, ({ volume }) => volume.id),
  ModifyIndex: field(INTEGER, ({ volume }) => volume.modifyIndex),
  ModifyTime: field(UNIX_TIME, ({ volume }) => nanoseconds(volume.modifyTimeMs)),
  Name: field(TEXT, ({ volume }) => volume.name),
  Namespace: field(TEXT, ({ volume }) => volume.namespace),
  PluginID: field(TEXT, ({ volume }) => volume.pluginId),
  ResourceExhausted: absent(TIME),
  Schedulable: field(FLAG, isSchedulable),
  Topologies: field(TOPOLOGIES, ({ volume }) => volume.topologies),
});

export const CSI_VOLUME_STUB = computed<CsiVolumeStatus>('CSIVolumeListStub')({
  ...VOLUME_FIELDS,
  CurrentReaders: field(INTEGER, (status) => Object.keys(allocationIds(status, 'read')).length),
  CurrentWriters: field(INTEGER, (status) => Object.keys(allocationIds(status, 'write')).length),
});
export const encodeVolumeStub = encoderOf(CSI_VOLUME_STUB);

const CAPABILITY = computed<CsiVolumeRow['requestedCapabilities'][number]>()({
  AccessMode: field(TEXT, ({ accessMode }) => accessMode),
  AttachmentMode: field(TEXT, ({ attachmentMode }) => attachmentMode),
});

const MOUNT_OPTIONS = computed<CsiVolumeStatus>()({
  FSType: field(TEXT, ({ volume }) => volume.fsType),
  MountFlags: field(orNull(listOf(TEXT)), ({ volume }) => (volume.hasMountFlags ? REDACTED_MOUNT_FLAGS : null)),
});

const unlessEmpty = <T>(items: readonly T[]): readonly T[] | null => (items.length === 0 ? null : items);

const TOPOLOGY_REQUEST = computed<CsiVolumeRow>()({
  Preferred: field(orNull(TOPOLOGIES), (volume) => unlessEmpty(volume.preferredTopologies)),
  Required: field(orNull(TOPOLOGIES), (volume) => unlessEmpty(volume.requiredTopologies)),
});

export const CSI_VOLUME = computed<CsiVolumeStatus & WithAllocations>('CSIVolume')({
  ...VOLUME_FIELDS,
  Allocations: ALLOCATIONS,
  Capacity: field(INTEGER, ({ volume }) => volume.capacity),
  CloneID: field(TEXT, ({ volume }) => volume.cloneId),
  Context: field(TEXT_MAP, ({ volume }) => volume.context),
  MountOptions: nested(MOUNT_OPTIONS),
  Parameters: field(TEXT_MAP, ({ volume }) => volume.parameters),
  ProviderVersion: field(TEXT, ({ plugin }) => plugin.version),
  ReadAllocs: field(ALLOCATION_IDS, (status) => allocationIds(status, 'read')),
  RequestedCapabilities: field(listOf(CAPABILITY), ({ volume }) => volume.requestedCapabilities),
  RequestedCapacityMax: field(INTEGER, ({ volume }) => volume.requestedCapacityMax),
  RequestedCapacityMin: field(INTEGER, ({ volume }) => volume.requestedCapacityMin),
  RequestedTopologies: field(orNull(TOPOLOGY_REQUEST), ({ volume }) =>
    volume.requiredTopologies.length + volume.preferredTopologies.length === 0 ? null : volume,
  ),
  Secrets: absent(),
  SnapshotID: field(TEXT, ({ volume }) => volume.snapshotId),
  WriteAllocs: field(ALLOCATION_IDS, (status) => allocationIds(status, 'write')),
});
export const encodeVolume = encoderOf(CSI_VOLUME);

export const CSI_VOLUMES_WRITTEN = named(
  'CSIVolumeWriteResponse',
  objectOf({ ...READ_META, Volumes: listOf(CSI_VOLUME), Warnings: TEXT }),
);

const EXTERNAL_VOLUME = computed<CsiReply<'ListVolumes'>['volumes'][number]>('CSIVolumeExternalStub')({
  CapacityBytes: field(INTEGER, ({ capacity }) => capacity),
  CloneID: field(TEXT, ({ cloneId }) => cloneId),
  ExternalID: field(TEXT, ({ externalId }) => externalId),
  IsAbnormal: field(FLAG, ({ isAbnormal }) => isAbnormal),
  PublishedExternalNodeIDs: field(orNull(listOf(TEXT)), ({ externalNodeIds }) => unlessEmpty(externalNodeIds)),
  SnapshotID: field(TEXT, ({ snapshotId }) => snapshotId),
  Status: field(TEXT, ({ status }) => status),
  VolumeContext: field(TEXT_MAP, ({ context }) => context),
});
export const encodeExternalVolume = encoderOf(EXTERNAL_VOLUME);

export const EXTERNAL_VOLUMES = named(
  'CSIVolumeListExternalResponse',
  objectOf({ ...READ_META, Volumes: listOf(EXTERNAL_VOLUME) }),
);

/** Nomad: the fields of the request are empty in replies. */
const SNAPSHOT = computed<CsiReply<'CreateSnapshot'> & { readonly pluginId?: string }>('CSISnapshot')({
  CreateTime: field(described(INTEGER, 'Unix time in seconds.'), ({ createTimeMs }) =>
    Math.floor(createTimeMs / 1_000),
  ),
  ExternalSourceVolumeID: field(TEXT, ({ externalSourceVolumeId }) => externalSourceVolumeId),
  ID: field(TEXT, ({ id }) => id),
  IsReady: field(FLAG, ({ isReady }) => isReady),
  Name: field(TEXT, () => ''),
  Parameters: absent(),
  PluginID: field(TEXT, ({ pluginId = '' }) => pluginId),
  Secrets: absent(),
  SizeBytes: field(INTEGER, ({ sizeBytes }) => sizeBytes),
  SourceVolumeID: field(TEXT, () => ''),
});
export const encodeSnapshot = encoderOf(SNAPSHOT);

export const CSI_SNAPSHOTS = named('CSISnapshotResponse', objectOf({ ...READ_META, Snapshots: listOf(SNAPSHOT) }));
