import { lenient } from '@steppe/domain/decoding/internal';
import * as v from 'valibot';

// Docker, Podman and their versions omit different fields, and Go writes `null` for empty lists and maps.
const { flag, list, map, number, object, optional, text } = lenient;

/** Any reply about a container, an image or an exec instance. */
export const IDENTIFIED = object({ Id: text });

export const IMAGE_USER = object({ Config: object({ User: text }) });

export const REFUSAL = object({ message: text });

export const VERSION = object({ Version: text });
export type EngineVersion = v.InferOutput<typeof VERSION>;

export const INFO = object({
  OSType: text,
  CgroupVersion: text,
  CgroupDriver: text,
  DefaultRuntime: text,
  Runtimes: map(v.unknown()),
  SecurityOptions: list(v.string()),
  MemoryLimit: optional(v.boolean()),
  CPUShares: optional(v.boolean()),
  CpuCfsQuota: optional(v.boolean()),
  CPUSet: optional(v.boolean()),
  PidsLimit: optional(v.boolean()),
  // Only Podman has these two.
  Rootless: flag,
  BuildahVersion: optional(v.unknown()),
});
export type EngineInfo = v.InferOutput<typeof INFO>;

export const PODMAN_INFO = object({ host: object({ cgroupControllers: list(v.string()) }) });
export type PodmanInfo = v.InferOutput<typeof PODMAN_INFO>;

export const NETWORKS = list(object({ Name: text, IPAM: object({ Config: list(object({ Gateway: text })) }) }));
export type EngineNetworks = v.InferOutput<typeof NETWORKS>;

export const CONTAINER = object({
  Id: text,
  Image: text,
  State: object({ Status: text, Running: flag, Pid: number, ExitCode: number, OOMKilled: flag }),
  NetworkSettings: object({ Networks: map(object({ IPAddress: text, GlobalIPv6Address: text })) }),
});

export const CONTAINER_PORTS = object({
  HostConfig: object({ NetworkMode: text }),
  NetworkSettings: object({ Ports: map(list(object({ HostPort: text }))) }),
});

export const CONTAINERS = list(
  object({
    Id: text,
    Names: list(v.string()),
    Labels: map(text),
    Created: number,
    ImageID: text,
  }),
);

export const STATS = object({
  memory_stats: object({ usage: number, max_usage: number, stats: map(optional(v.number())) }),
  cpu_stats: object({
    cpu_usage: object({ total_usage: number, usage_in_kernelmode: number, usage_in_usermode: number }),
    throttling_data: object({ throttled_periods: number, throttled_time: number }),
  }),
});

export const EXEC_INSTANCE = object({ Running: flag, ExitCode: number, Pid: number });

/** A line of the reply to the pull or load of an image. */
export const IMAGE_REPORT = object({
  id: text,
  status: text,
  stream: text,
  error: text,
  progressDetail: object({ current: number, total: number }),
});
export type ImageReport = v.InferOutput<typeof IMAGE_REPORT>;
