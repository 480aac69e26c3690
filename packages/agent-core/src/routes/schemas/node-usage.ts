import { DECIMAL, FLAG, INTEGER, listOf, mapOf, named, objectOf, orNull, TEXT } from '@steppe/http/schema';

const DISK = named(
  'HostDiskStats',
  objectOf({
    Available: INTEGER,
    Device: TEXT,
    InodesUsedPercent: DECIMAL,
    Mountpoint: TEXT,
    Size: INTEGER,
    Used: INTEGER,
    UsedPercent: DECIMAL,
  }),
);

export const NODE_USAGE = named(
  'HostStats',
  objectOf({
    AllocDirStats: DISK,
    CPU: listOf(
      named('HostCPUStats', objectOf({ CPU: TEXT, Idle: DECIMAL, System: DECIMAL, Total: DECIMAL, User: DECIMAL })),
    ),
    CPUTicksConsumed: DECIMAL,
    DeviceStats: { type: 'array', items: {}, description: 'Always empty.' },
    DiskStats: listOf(DISK),
    Memory: named('HostMemoryStats', objectOf({ Available: INTEGER, Free: INTEGER, Total: INTEGER, Used: INTEGER })),
    Timestamp: { type: 'integer', format: 'int64', description: 'Unix time in nanoseconds.' },
    Uptime: { type: 'integer', description: 'Seconds.' },
  }),
);

export const NODE_METADATA = named(
  'NodeMetaResponse',
  objectOf({ Dynamic: mapOf(orNull(TEXT)), Meta: mapOf(TEXT), Static: mapOf(TEXT) }),
);

const NODE_IN_BODY = { NodeID: { ...TEXT, description: 'Used without `node_id`.' } };

export const NODE_METADATA_REQUEST = named(
  'NodeMetaApplyRequest',
  objectOf({}, { Meta: orNull(mapOf(orNull(TEXT))), ...NODE_IN_BODY }),
);

const SECONDS = { ...DECIMAL, description: 'Unix time in seconds.' };

export const NODE_IDENTITY = named(
  'NodeIdentityResponse',
  objectOf({
    Claims: objectOf(
      {
        aud: TEXT,
        exp: SECONDS,
        iat: SECONDS,
        jti: TEXT,
        nbf: SECONDS,
        nomad_node_datacenter: TEXT,
        nomad_node_id: TEXT,
        nomad_node_pool: TEXT,
        sub: TEXT,
      },
      { nomad_node_class: TEXT },
    ),
  }),
);

export const NODE_IDENTITY_RENEWAL = named('NodeIdentityRenewRequest', objectOf({}, NODE_IN_BODY));

export const REGION_ACCEPTED = named(
  'AcceptRegionResponse',
  objectOf({ Changed: { ...FLAG, description: 'False if the node followed these servers already.' } }),
);
