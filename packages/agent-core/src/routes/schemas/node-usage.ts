import { DECIMAL, FLAG, INTEGER, listOf, mapOf, named, objectOf, TEXT } from '@steppe/http/schema';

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
  objectOf({ Dynamic: mapOf(TEXT), Meta: mapOf(TEXT), Static: mapOf(TEXT) }),
);

export const REGION_ACCEPTED = named(
  'AcceptRegionResponse',
  objectOf({ Changed: { ...FLAG, description: 'False if the node followed these servers already.' } }),
);
