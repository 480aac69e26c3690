import * as v from 'valibot';
import { count, fields, list, name, record, text, time, type Infer } from '../schema/schema-parts.js';

type TextMap = Readonly<Record<string, string>>;

/** How a volume is accessed. The modes have the names that jobs use. */
export interface CsiCapability {
  readonly accessMode: string;
  readonly attachmentMode: string;
  readonly fsType: string;
  readonly mountFlags: readonly string[];
}

interface OfExternalVolume {
  readonly externalId: string;
  readonly secrets: TextMap;
}

interface OfVolume {
  readonly namespace: string;
  readonly volumeId: string;
}

/** In bytes; 0 for no bound. */
interface CapacityRange {
  readonly capacityMin: number;
  readonly capacityMax: number;
}

interface Page {
  readonly maxEntries: number;
  readonly startingToken: string;
}

/** What servers ask of a node that runs a plugin. All but the last are calls of the CSI specification. */
export interface CsiRequests {
  readonly CreateVolume: CapacityRange & {
    readonly name: string;
    readonly capabilities: readonly CsiCapability[];
    readonly parameters: TextMap;
    readonly secrets: TextMap;
    readonly snapshotId: string;
    readonly cloneId: string;
    readonly requiredTopologies: readonly TextMap[];
    readonly preferredTopologies: readonly TextMap[];
  };
  readonly DeleteVolume: OfExternalVolume;
  readonly ValidateVolumeCapabilities: OfExternalVolume & {
    readonly capabilities: readonly CsiCapability[];
    readonly parameters: TextMap;
    readonly context: TextMap;
  };
  readonly ControllerPublishVolume: OfExternalVolume & {
    readonly externalNodeId: string;
    readonly capability: CsiCapability;
    readonly readOnly: boolean;
    readonly context: TextMap;
  };
  readonly ControllerUnpublishVolume: OfExternalVolume & { readonly externalNodeId: string };
  readonly ControllerExpandVolume: OfExternalVolume & CapacityRange & { readonly capability: CsiCapability };
  readonly ListVolumes: Page;
  readonly CreateSnapshot: OfExternalVolume & { readonly name: string; readonly parameters: TextMap };
  readonly DeleteSnapshot: { readonly snapshotId: string; readonly secrets: TextMap };
  readonly ListSnapshots: Page & { readonly secrets: TextMap };
  /** The node adds the paths, and does nothing unless it has published the volume. */
  readonly NodeExpandVolume: OfVolume & CapacityRange & { readonly secrets: TextMap };
  /** Whether the volume can be detached. A node that says so discards the grants that it has requested before. */
  readonly ConfirmRelease: OfVolume;
}
export type CsiMethod = keyof CsiRequests;

export type CsiCall<Method extends CsiMethod = CsiMethod> = {
  [M in Method]: { readonly pluginId: string; readonly method: M; readonly request: CsiRequests[M] };
}[Method];

const longText = text(16_384);
const textMap = record(longText);
const NOTHING = fields({});
const VOLUME = fields({
  externalId: name,
  capacity: count,
  context: textMap,
  snapshotId: name,
  cloneId: name,
  topologies: list(textMap),
});
const SNAPSHOT = fields({
  id: name,
  externalSourceVolumeId: name,
  sizeBytes: count,
  createTimeMs: time,
  isReady: v.boolean(),
});

export const CSI_REPLIES = {
  CreateVolume: VOLUME,
  DeleteVolume: NOTHING,
  ValidateVolumeCapabilities: fields({ isConfirmed: v.boolean(), message: longText }),
  ControllerPublishVolume: fields({ publishContext: textMap }),
  ControllerUnpublishVolume: NOTHING,
  ControllerExpandVolume: fields({ capacity: count, isNodeExpansionRequired: v.boolean() }),
  ListVolumes: fields({
    volumes: list(
      fields({ ...VOLUME.entries, externalNodeIds: list(name), isAbnormal: v.boolean(), status: longText }),
    ),
    nextToken: longText,
  }),
  CreateSnapshot: SNAPSHOT,
  DeleteSnapshot: NOTHING,
  ListSnapshots: fields({ snapshots: list(SNAPSHOT), nextToken: longText }),
  NodeExpandVolume: fields({ isExpanded: v.boolean() }),
  ConfirmRelease: fields({ isReleased: v.boolean(), problem: longText }),
} satisfies Record<CsiMethod, unknown>;
export type CsiReply<Method extends CsiMethod> = Infer<(typeof CSI_REPLIES)[Method]>;

/** A failed call. The code is a gRPC status name, such as `NOT_FOUND`, and the message has no secrets. */
export interface CsiFailure {
  readonly code: string;
  readonly message: string;
}
export type CsiResult<Method extends CsiMethod = CsiMethod> =
  | { readonly reply: CsiReply<Method> }
  | { readonly failure: CsiFailure };

/** The deadline of each call to a plugin. */
export const CSI_CALL_TIMEOUT_MS = 120_000;

/** Whether repeating the same call is pointless. */
export const isPermanentCsiFailure = ({ code }: CsiFailure): boolean =>
  ['INVALID_ARGUMENT', 'NOT_FOUND', 'ALREADY_EXISTS', 'OUT_OF_RANGE', 'UNIMPLEMENTED'].includes(code);

/** The leader's permission for an allocation to mount a volume that is attached to its node. */
export interface CsiGrant extends OfVolume, OfExternalVolume {
  readonly pluginId: string;
  readonly capability: CsiCapability;
  /** The mount flags for staging, if they differ from those of the capability. */
  readonly stagingFlags?: readonly string[];
  readonly readOnly: boolean;
  readonly context: TextMap;
  readonly publishContext: TextMap;
  /** The size to which the node must expand the volume after publishing it, in bytes; otherwise 0. */
  readonly expandTo: number;
}

export type CsiClaimReply =
  | { readonly status: 'granted'; readonly grant: CsiGrant }
  | { readonly status: 'waiting' | 'refused'; readonly reason: string };
