import type { MessageCodec } from '@steppe/runtime/grpc/internal';
import { flag, integer, many, map, message, one, text, texts } from './fields.js';

const EMPTY = message({});
const ID = message({ id: text(1) });
const ENUM = message({ value: integer(1) });
/** The three services use one shape. `expansion` occurs only in the identity service. */
const CAPABILITIES = message({ capabilities: many(1, message({ type: one(1, ENUM), expansion: one(2, ENUM) })) });
const TOPOLOGY = message({ segments: map(1) });
const RANGE = message({ capacityMin: integer(1), capacityMax: integer(2) });
const SOURCE = message({ snapshot: one(1, ID), volume: one(2, ID) });
const CAPABILITY = message({
  block: one(1, EMPTY),
  mount: one(2, message({ fsType: text(1), mountFlags: texts(2) })),
  accessMode: one(3, ENUM),
});
const VOLUME = message({
  capacity: integer(1),
  externalId: text(2),
  context: map(3),
  source: one(4, SOURCE),
  topologies: many(5, TOPOLOGY),
});
/** Recent versions of the specification have removed `condition`, which older plugins still send. */
const VOLUME_STATUS = message({
  externalNodeIds: texts(1),
  condition: one(2, message({ isAbnormal: flag(1), message: text(2) })),
});
const SNAPSHOT = message({
  sizeBytes: integer(1),
  id: text(2),
  externalSourceVolumeId: text(3),
  createTime: one(4, message({ seconds: integer(1), nanos: integer(2) })),
  isReady: flag(5),
});
const WITH_SNAPSHOT = message({ snapshot: one(1, SNAPSHOT) });

const service =
  (name: string) =>
  <Request, Reply>(request: Request, reply: Reply) => ({ service: `csi.v1.${name}`, request, reply });
const identity = service('Identity');
const controller = service('Controller');
const node = service('Node');

const TABLE = {
  Probe: identity(EMPTY, message({ ready: one(1, message({ value: flag(1) })) })),
  GetPluginInfo: identity(EMPTY, message({ provider: text(1), providerVersion: text(2) })),
  GetPluginCapabilities: identity(EMPTY, CAPABILITIES),

  ControllerGetCapabilities: controller(EMPTY, CAPABILITIES),
  CreateVolume: controller(
    message({
      name: text(1),
      range: one(2, RANGE),
      capabilities: many(3, CAPABILITY),
      parameters: map(4),
      secrets: map(5),
      source: one(6, SOURCE),
      topologies: one(7, message({ required: many(1, TOPOLOGY), preferred: many(2, TOPOLOGY) })),
    }),
    message({ volume: one(1, VOLUME) }),
  ),
  DeleteVolume: controller(message({ externalId: text(1), secrets: map(2) }), EMPTY),
  ValidateVolumeCapabilities: controller(
    message({
      externalId: text(1),
      context: map(2),
      capabilities: many(3, CAPABILITY),
      parameters: map(4),
      secrets: map(5),
    }),
    message({ confirmed: one(1, message({ capabilities: many(2, CAPABILITY) })), message: text(2) }),
  ),
  ControllerPublishVolume: controller(
    message({
      externalId: text(1),
      externalNodeId: text(2),
      capability: one(3, CAPABILITY),
      readOnly: flag(4),
      secrets: map(5),
      context: map(6),
    }),
    message({ publishContext: map(1) }),
  ),
  ControllerUnpublishVolume: controller(
    message({ externalId: text(1), externalNodeId: text(2), secrets: map(3) }),
    EMPTY,
  ),
  ControllerExpandVolume: controller(
    message({ externalId: text(1), range: one(2, RANGE), secrets: map(3), capability: one(4, CAPABILITY) }),
    message({ capacity: integer(1), isNodeExpansionRequired: flag(2) }),
  ),
  ListVolumes: controller(
    message({ maxEntries: integer(1), startingToken: text(2) }),
    message({
      entries: many(1, message({ volume: one(1, VOLUME), status: one(2, VOLUME_STATUS) })),
      nextToken: text(2),
    }),
  ),
  CreateSnapshot: controller(
    message({ externalId: text(1), name: text(2), secrets: map(3), parameters: map(4) }),
    WITH_SNAPSHOT,
  ),
  DeleteSnapshot: controller(message({ snapshotId: text(1), secrets: map(2) }), EMPTY),
  ListSnapshots: controller(
    message({
      maxEntries: integer(1),
      startingToken: text(2),
      externalId: text(3),
      snapshotId: text(4),
      secrets: map(5),
    }),
    message({ entries: many(1, WITH_SNAPSHOT), nextToken: text(2) }),
  ),

  NodeGetCapabilities: node(EMPTY, CAPABILITIES),
  NodeGetInfo: node(EMPTY, message({ externalNodeId: text(1), maxVolumes: integer(2), topology: one(3, TOPOLOGY) })),
  NodeStageVolume: node(
    message({
      externalId: text(1),
      publishContext: map(2),
      stagingPath: text(3),
      capability: one(4, CAPABILITY),
      secrets: map(5),
      context: map(6),
    }),
    EMPTY,
  ),
  NodePublishVolume: node(
    message({
      externalId: text(1),
      publishContext: map(2),
      stagingPath: text(3),
      targetPath: text(4),
      capability: one(5, CAPABILITY),
      readOnly: flag(6),
      secrets: map(7),
      context: map(8),
    }),
    EMPTY,
  ),
  NodeUnpublishVolume: node(message({ externalId: text(1), targetPath: text(2) }), EMPTY),
  NodeUnstageVolume: node(message({ externalId: text(1), stagingPath: text(2) }), EMPTY),
  NodeExpandVolume: node(
    message({
      externalId: text(1),
      targetPath: text(2),
      range: one(3, RANGE),
      stagingPath: text(4),
      capability: one(5, CAPABILITY),
      secrets: map(6),
    }),
    message({ capacity: integer(1) }),
  ),
};

type Decoded<Codec> = Codec extends MessageCodec<infer T> ? T : never;

export type Method = keyof typeof TABLE;
export type RequestOf<M extends Method> = Decoded<(typeof TABLE)[M]['request']>;
export type ReplyOf<M extends Method> = Decoded<(typeof TABLE)[M]['reply']>;
export type WireCapability = Decoded<typeof CAPABILITY>;

/**
 * The methods of CSI v1 that Steppe calls. Fields have the numbers of the specification and Steppe's names.
 * https://github.com/container-storage-interface/spec/blob/master/csi.proto
 */
export const METHODS: {
  readonly [M in Method]: {
    readonly service: string;
    readonly request: MessageCodec<RequestOf<M>>;
    readonly reply: MessageCodec<ReplyOf<M>>;
  };
} = TABLE;
