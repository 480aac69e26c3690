import type { CpuLoad, FileSystemUsage, HostUsage } from '@steppe/client';
import { computed, described, encoderOf, field } from '@steppe/domain/internal';
import {
  ANYTHING,
  DECIMAL,
  FLAG,
  INTEGER,
  listOf,
  mapOf,
  named,
  objectOf,
  orNull,
  TEXT,
  UNIX_TIME,
} from '@steppe/http/schema';

const DISK = computed<FileSystemUsage>('HostDiskStats')({
  Available: field(INTEGER, (disk) => disk.availableBytes),
  Device: field(TEXT, (disk) => disk.device),
  InodesUsedPercent: field(DECIMAL, (disk) => disk.inodesUsedPercent),
  Mountpoint: field(TEXT, (disk) => disk.mountpoint),
  Size: field(INTEGER, (disk) => disk.sizeBytes),
  Used: field(INTEGER, (disk) => disk.usedBytes),
  UsedPercent: field(DECIMAL, (disk) => disk.usedPercent),
});

const CPU = computed<CpuLoad>('HostCPUStats')({
  CPU: field(TEXT, (cpu) => cpu.name),
  Idle: field(DECIMAL, (cpu) => cpu.idlePercent),
  System: field(DECIMAL, (cpu) => cpu.systemPercent),
  Total: field(DECIMAL, (cpu) => 100 - cpu.idlePercent),
  User: field(DECIMAL, (cpu) => cpu.userPercent),
});

const MEMORY = computed<HostUsage['memory']>('HostMemoryStats')({
  Available: field(INTEGER, (memory) => memory.availableBytes),
  Free: field(INTEGER, (memory) => memory.freeBytes),
  Total: field(INTEGER, (memory) => memory.totalBytes),
  Used: field(INTEGER, (memory) => memory.usedBytes),
});

export const NODE_USAGE = computed<HostUsage>('HostStats')({
  AllocDirStats: field(DISK, (host) => host.allocDisk),
  CPU: field(listOf(CPU), (host) => host.cpus),
  CPUTicksConsumed: field(DECIMAL, (host) => host.cpuTicksUsed),
  DeviceStats: field(described(listOf(ANYTHING), 'Always empty.'), () => []),
  DiskStats: field(listOf(DISK), (host) => host.disks),
  Memory: field(MEMORY, (host) => host.memory),
  Timestamp: field(UNIX_TIME, (host) => host.atMs * 1_000_000),
  Uptime: field(described(INTEGER, 'Seconds.'), (host) => host.uptimeSeconds),
});
export const encodeHostUsage = encoderOf(NODE_USAGE);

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
