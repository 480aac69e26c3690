/** Metrics emitted by this package. */
export const CLIENT_METRICS = {
  /** Counter: registrations accepted by a server. */
  registered: 'client.registration',
  /** Counter: registrations that failed. */
  registrationFailed: 'client.registration_error',
  /** Counter: heartbeats accepted by a server. */
  heartbeat: 'client.heartbeat',
  /** Counter: heartbeats that failed. */
  heartbeatFailed: 'client.heartbeat_error',
  /** Counter: failed fingerprints. The label `fingerprinter` contains the name. */
  fingerprintFailed: 'client.fingerprint_error',
  /** Gauge: servers known to this client. */
  knownServers: 'client.known_servers',
  /** Gauge: allocation records that could not be read when the agent started; absent without any. */
  unreadableRecords: 'client.unreadable_records',

  // The metrics below are measured by `ClientMetrics`. They have labels for the node's id, pool, class, datacenter and state.

  /** Allocations with at least one started task that have not ended. */
  allocsRunning: 'client.allocations.running',
  /** Allocations without a started task. */
  allocsPending: 'client.allocations.pending',
  /** Ended allocations that have not been removed yet. */
  allocsTerminal: 'client.allocations.terminal',
  /** Tasks of all these allocations by state. */
  tasksPending: 'client.tasks.pending',
  tasksRunning: 'client.tasks.running',
  tasksDead: 'client.tasks.dead',
  /** Resources of the allocations that have not ended: MHz and MiB. */
  allocatedCpu: 'client.allocated.cpu',
  allocatedMemory: 'client.allocated.memory',
  allocatedMaxMemory: 'client.allocated.max_memory',
  allocatedDisk: 'client.allocated.disk',
  /** Resources that are left for more allocations: MHz and MiB; for networks MBit/s, label `device`. */
  unallocatedCpu: 'client.unallocated.cpu',
  unallocatedMemory: 'client.unallocated.memory',
  unallocatedDisk: 'client.unallocated.disk',
  unallocatedNetwork: 'client.unallocated.network',

  // With `publishNodeMetrics`: the machine.

  /** Seconds since the machine started. */
  uptime: 'client.uptime',
  /** Bytes. */
  hostMemoryTotal: 'client.host.memory.total',
  hostMemoryAvailable: 'client.host.memory.available',
  hostMemoryUsed: 'client.host.memory.used',
  hostMemoryFree: 'client.host.memory.free',
  /** Load of each processor in percent, label `cpu`. */
  hostCpuTotal: 'client.host.cpu.total',
  hostCpuTotalPercent: 'client.host.cpu.total_percent',
  hostCpuUser: 'client.host.cpu.user',
  hostCpuSystem: 'client.host.cpu.system',
  hostCpuIdle: 'client.host.cpu.idle',
  /** Load of the machine, MHz. */
  hostCpuTicks: 'client.host.cpu.total_ticks',
  /** File systems, label `disk`: bytes and percent. */
  hostDiskSize: 'client.host.disk.size',
  hostDiskUsed: 'client.host.disk.used',
  hostDiskAvailable: 'client.host.disk.available',
  hostDiskUsedPercent: 'client.host.disk.used_percent',
  hostDiskInodesPercent: 'client.host.disk.inodes_percent',

  // With `publishAllocationMetrics`: each task; labels `alloc_id`, `job`, `namespace`, `task` and `task_group`.

  /** Counters: starts, restarts, and successful and failed exits. */
  taskRunning: 'client.allocs.running',
  taskRestarted: 'client.allocs.restart',
  taskComplete: 'client.allocs.complete',
  taskFailed: 'client.allocs.failed',
  /** MHz. */
  taskCpuAllocated: 'client.allocs.cpu.allocated',
  taskCpuTicks: 'client.allocs.cpu.total_ticks',
  /** Percent of one processor. */
  taskCpuPercent: 'client.allocs.cpu.total_percent',
  taskCpuUser: 'client.allocs.cpu.user',
  taskCpuSystem: 'client.allocs.cpu.system',
  /** Bytes. */
  taskMemoryAllocated: 'client.allocs.memory.allocated',
  taskMemoryRss: 'client.allocs.memory.rss',
  /** Tasks of the `node` driver: bytes, and milliseconds. */
  taskHeapUsed: 'client.allocs.heap.used',
  taskHeapLimit: 'client.allocs.heap.limit',
  taskEventLoopDelayP50: 'client.allocs.event_loop_delay.p50',
  taskEventLoopDelayP99: 'client.allocs.event_loop_delay.p99',
  taskEventLoopDelayMax: 'client.allocs.event_loop_delay.max',
} as const;
