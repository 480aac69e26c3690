import type { AllocFile, ContainerReadings, RuntimeReadings, TaskLoad } from '@steppe/client';
import { computed, described, encoderOf, field, nested, optionalField } from '@steppe/domain/internal';
import { ANYTHING, DECIMAL, FLAG, INTEGER, listOf, mapOf, orNull, TEXT, TIME, UNIX_TIME } from '@steppe/http/schema';

type Summable = 'memoryBytes' | 'userMs' | 'systemMs' | 'cpuPercent' | 'cpuTicks';
type Usage = Pick<TaskLoad, Summable | 'container'>;

const CPU = computed<Usage>('CpuStats')({
  Measured: field(listOf(TEXT), ({ container }) =>
    container === undefined ? ['System Mode', 'User Mode'] : ['Throttled Periods', 'Throttled Time', 'Percent'],
  ),
  Percent: field(DECIMAL, ({ cpuPercent }) => cpuPercent),
  SystemMode: field(DECIMAL, ({ systemMs }) => systemMs),
  ThrottledPeriods: field(INTEGER, ({ container }) => container?.throttledPeriods ?? 0),
  ThrottledTime: field(INTEGER, ({ container }) => container?.throttledTimeNs ?? 0),
  TotalTicks: field(DECIMAL, ({ cpuTicks }) => cpuTicks),
  UserMode: field(DECIMAL, ({ userMs }) => userMs),
});

const measuredMemory = ({ rssBytes, cacheBytes, swapBytes, maxUsageBytes }: ContainerReadings): readonly string[] => [
  ...(rssBytes === undefined ? [] : ['RSS']),
  ...(cacheBytes === undefined ? [] : ['Cache']),
  ...(swapBytes === undefined ? [] : ['Swap']),
  'Usage',
  ...(maxUsageBytes === undefined ? [] : ['Max Usage']),
];

const MEMORY = computed<Usage>('MemoryStats')({
  Cache: field(INTEGER, ({ container }) => container?.cacheBytes ?? 0),
  KernelMaxUsage: field(INTEGER, () => 0),
  KernelUsage: field(INTEGER, () => 0),
  MappedFile: optionalField(INTEGER, ({ container }) => container?.mappedFileBytes),
  MaxUsage: field(INTEGER, ({ container }) => container?.maxUsageBytes ?? 0),
  Measured: field(listOf(TEXT), ({ container }) => (container === undefined ? ['RSS'] : measuredMemory(container))),
  RSS: field(INTEGER, ({ container, memoryBytes }) =>
    container === undefined ? memoryBytes : (container.rssBytes ?? 0),
  ),
  Swap: field(INTEGER, ({ container }) => container?.swapBytes ?? 0),
  Usage: field(INTEGER, ({ container, memoryBytes }) => container?.usageBytes ?? memoryBytes),
});

const USAGE = computed<Usage>('ResourceUsage')({
  CpuStats: nested(CPU),
  DeviceStats: field(described(orNull(listOf(ANYTHING)), 'Always empty.'), () => []),
  MemoryStats: nested(MEMORY),
});

const DELAY = described(DECIMAL, 'Milliseconds, over about the last minute.');

const RUNTIME = computed<RuntimeReadings>('RuntimeStats')({
  EventLoopDelayMax: field(DELAY, ({ eventLoopDelayMaxMs }) => eventLoopDelayMaxMs),
  EventLoopDelayP50: field(DELAY, ({ eventLoopDelayP50Ms }) => eventLoopDelayP50Ms),
  EventLoopDelayP99: field(DELAY, ({ eventLoopDelayP99Ms }) => eventLoopDelayP99Ms),
  HeapLimit: field(INTEGER, ({ heapLimitBytes }) => heapLimitBytes),
  HeapUsed: field(INTEGER, ({ heapUsedBytes }) => heapUsedBytes),
});

const PIDS = described(mapOf<null>({ type: 'null' }), 'Process ids as keys.');

const TASK_USAGE = computed<{ readonly atMs: number; readonly load: TaskLoad }>('TaskResourceUsage')({
  Pids: field(PIDS, ({ load }) => Object.fromEntries(load.pids.map((pid) => [`${pid}`, null]))),
  ResourceUsage: field(USAGE, ({ load }) => load),
  RuntimeStats: optionalField(RUNTIME, ({ load }) => load.runtime),
  Timestamp: field(UNIX_TIME, ({ atMs }) => atMs * 1_000_000),
});

const sum = (all: readonly TaskLoad[]): Usage => ({
  memoryBytes: total(all, 'memoryBytes'),
  userMs: total(all, 'userMs'),
  systemMs: total(all, 'systemMs'),
  cpuPercent: total(all, 'cpuPercent'),
  cpuTicks: total(all, 'cpuTicks'),
});

const total = (all: readonly TaskLoad[], key: Summable): number =>
  all.reduce((sumSoFar, load) => sumSoFar + load[key], 0);

interface TaskLoads {
  readonly atMs: number;
  readonly loads: readonly (readonly [task: string, load: TaskLoad])[];
}

export const ALLOCATION_USAGE = computed<TaskLoads>('AllocResourceUsage')({
  ResourceUsage: field(USAGE, ({ loads }) => sum(loads.map(([, load]) => load))),
  Tasks: field(mapOf(TASK_USAGE), ({ atMs, loads }) =>
    Object.fromEntries(loads.map(([task, load]) => [task, { atMs, load }])),
  ),
  Timestamp: field(UNIX_TIME, ({ atMs }) => atMs * 1_000_000),
});
export const encodeAllocationUsage = encoderOf(ALLOCATION_USAGE);

/** A file or directory of an allocation. */
export const FILE_INFO = computed<AllocFile>('AllocFileInfo')({
  ContentType: optionalField(TEXT, (file) => file.contentType),
  FileMode: field(described(TEXT, 'As `ls` shows it, such as `-rw-r--r--`.'), (file) => file.mode),
  IsDir: field(FLAG, (file) => file.isFolder),
  ModTime: field(TIME, (file) => file.modifiedAtMs),
  Name: field(TEXT, (file) => file.name),
  Size: field(INTEGER, (file) => file.sizeBytes),
});
export const encodeFileInfo = encoderOf(FILE_INFO);
