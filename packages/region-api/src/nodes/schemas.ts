import {
  ANYTHING,
  FLAG,
  INTEGER,
  listOf,
  mapOf,
  named,
  NANOSECONDS,
  objectOf,
  oneOf,
  orNull,
  TEXT,
  TIME,
} from '@steppe/http/schema';

const NOTHING = { type: 'null' };
const ELIGIBILITY = oneOf('eligible', 'ineligible');

const DRIVER = named(
  'DriverInfo',
  objectOf({
    Attributes: mapOf(TEXT),
    Detected: FLAG,
    HealthDescription: TEXT,
    Healthy: FLAG,
    UpdateTime: TIME,
  }),
);

const HOST_VOLUME = named('ClientHostVolume', objectOf({ ID: TEXT, Name: TEXT, Path: TEXT, ReadOnly: FLAG }));

const DRAIN_RECORD = named(
  'DrainMetadata',
  objectOf({
    AccessorID: TEXT,
    Meta: mapOf(TEXT),
    StartedAt: TIME,
    Status: oneOf('draining', 'complete', 'canceled'),
    UpdatedAt: TIME,
  }),
);

const NODE_RESOURCES = named(
  'NodeResources',
  objectOf({
    Cpu: objectOf({ CpuShares: INTEGER, ReservableCpuCores: listOf(INTEGER), TotalCpuCores: INTEGER }),
    Devices: NOTHING,
    Disk: objectOf({ DiskMB: INTEGER }),
    MaxDynamicPort: INTEGER,
    Memory: objectOf({ MemoryMB: INTEGER }),
    MinDynamicPort: INTEGER,
    Networks: listOf(objectOf({ Mode: TEXT }, { CIDR: TEXT, Device: TEXT, IP: TEXT, MBits: INTEGER })),
    NodeNetworks: listOf(
      objectOf({
        Addresses: orNull(
          listOf(objectOf({ Address: TEXT, Alias: TEXT, Family: TEXT, Gateway: TEXT, ReservedPorts: TEXT })),
        ),
        Device: TEXT,
        MacAddress: TEXT,
        Mode: TEXT,
        Speed: INTEGER,
      }),
    ),
    Processors: objectOf({
      Topology: objectOf({
        Cores: listOf(
          objectOf({
            BaseSpeed: INTEGER,
            Disable: FLAG,
            Grade: FLAG,
            GuessSpeed: INTEGER,
            ID: INTEGER,
            MaxSpeed: INTEGER,
            NodeID: INTEGER,
            SocketID: INTEGER,
          }),
        ),
        Distances: NOTHING,
        Nodes: listOf(INTEGER),
        OverrideTotalCompute: INTEGER,
        OverrideWitholdCompute: INTEGER,
      }),
    }),
  }),
);

const RESERVED_RESOURCES = named(
  'NodeReservedResources',
  objectOf({
    Cpu: objectOf({ CpuShares: INTEGER, ReservedCpuCores: orNull(listOf(INTEGER)) }),
    Disk: objectOf({ DiskMB: INTEGER }),
    Memory: objectOf({ MemoryMB: INTEGER }),
    Networks: objectOf({ ReservedHostPorts: TEXT }),
  }),
);

/** What lists and the node itself have in common. */
const COMMON = {
  CreateIndex: INTEGER,
  Datacenter: TEXT,
  Drain: FLAG,
  Drivers: mapOf(DRIVER),
  HostVolumes: orNull(mapOf(HOST_VOLUME)),
  ID: TEXT,
  LastDrain: orNull(DRAIN_RECORD),
  ModifyIndex: INTEGER,
  Name: TEXT,
  NodeClass: TEXT,
  NodePool: TEXT,
  SchedulingEligibility: ELIGIBILITY,
  Status: oneOf('initializing', 'ready', 'down', 'disconnected'),
  StatusDescription: TEXT,
};

/** A node in lists. */
export const NODE_STUB = named(
  'NodeListStub',
  objectOf({
    ...COMMON,
    Address: TEXT,
    Attributes: orNull(mapOf(TEXT)),
    NodeResources: orNull(NODE_RESOURCES),
    ReservedResources: orNull(RESERVED_RESOURCES),
    Version: TEXT,
  }),
);

const SIZES = objectOf({ CPU: INTEGER, DiskMB: INTEGER, MemoryMB: INTEGER });

/** `GET /v1/node/:id`. */
export const NODE = named(
  'Node',
  objectOf({
    ...COMMON,
    Attributes: mapOf(TEXT),
    CSIControllerPlugins: mapOf(ANYTHING),
    CSINodePlugins: mapOf(ANYTHING),
    CgroupParent: TEXT,
    ComputedClass: TEXT,
    DrainStrategy: orNull(
      named(
        'DrainStrategy',
        objectOf({ Deadline: NANOSECONDS, ForceDeadline: TIME, IgnoreSystemJobs: FLAG, StartedAt: TIME }),
      ),
    ),
    Events: listOf(
      named(
        'NodeEvent',
        objectOf({
          CreateIndex: INTEGER,
          Details: orNull(mapOf(TEXT)),
          Message: TEXT,
          Subsystem: TEXT,
          Timestamp: TIME,
        }),
      ),
    ),
    GCVolumesOnNodeGC: FLAG,
    HTTPAddr: TEXT,
    HostNetworks: orNull(mapOf(objectOf({ CIDR: TEXT, Interface: TEXT, Name: TEXT, ReservedPorts: TEXT }))),
    IdentitySigningKeyID: TEXT,
    LastAllocUpdateIndex: INTEGER,
    LastMissedHeartbeatIndex: INTEGER,
    Links: mapOf(TEXT),
    Meta: mapOf(TEXT),
    NodeMaxAllocs: INTEGER,
    NodeResources: NODE_RESOURCES,
    Reserved: SIZES,
    ReservedResources: RESERVED_RESOURCES,
    Resources: SIZES,
    SecretID: TEXT,
    StatusUpdatedAt: { type: 'integer', description: 'Unix time in seconds.' },
    TLSEnabled: FLAG,
  }),
);

/** The reply to every change of a node. */
export const NODE_CHANGED = named(
  'NodeChange',
  objectOf({
    EvalCreateIndex: INTEGER,
    EvalIDs: orNull(listOf(TEXT)),
    Index: INTEGER,
    NodeModifyIndex: INTEGER,
  }),
);

export const ELIGIBILITY_REQUEST = named(
  'NodeEligibilityRequest',
  objectOf({ Eligibility: ELIGIBILITY }, { NodeID: TEXT }),
);

export const DRAIN_REQUEST = named(
  'NodeDrainRequest',
  objectOf(
    {},
    {
      DrainSpec: orNull(
        objectOf(
          {},
          {
            Deadline: {
              type: ['integer', 'string'],
              description: 'Nanoseconds, or a text such as `1h`. 0: no limit. Negative: at once.',
            },
            IgnoreSystemJobs: FLAG,
          },
        ),
      ),
      MarkEligible: FLAG,
      Meta: orNull(mapOf(TEXT)),
      NodeID: TEXT,
    },
  ),
);
