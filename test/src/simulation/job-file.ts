import { JOB_WIRE, type Job, type TaskGroup } from '@steppe/domain';
import * as v from 'valibot';
import { AFFINITY_NAMES, CONDITION_NAMES, RACK, RARE_CONDITION_NAMES, wireOf } from './conditions.js';
import { CSI_LABEL, CSI_REQUEST_NAMES, CSI_REQUESTS, PLUGIN } from './csi/volume-uses.js';
import { keyOf } from './rows.js';
import { HOUR, MINUTE, SECOND } from './time.js';

export const AMOUNT = v.pipe(v.number(), v.minValue(0), v.maxValue(1_000_000));

const amount = v.exactOptional(AMOUNT);
const flag = v.exactOptional(v.boolean());

/** The settings of a job that the generator varies. Absent ones have defaults, so that shrinking can remove them. */
export const JOB_FILE = v.strictObject({
  type: v.exactOptional(v.picklist(['service', 'batch', 'system', 'sysbatch'])),
  count: amount,
  /** Has the mark of `steppe deploy`. */
  isApp: flag,
  /** Has the mark of the app that its ID names, as the parent of one-off commands does. */
  isAppPart: flag,
  twoGroups: flag,
  /** The count of the second group, which then waits for the canaries of the first. */
  waitingCount: amount,
  /** A change replaces the allocations. */
  release: amount,
  /** A change applies in place. */
  killTimeout: amount,
  behavior: v.exactOptional(v.picklist(['works', 'crashes', 'unhealthy'])),
  /** How long batch work takes, in seconds. */
  work: amount,
  cpu: amount,
  memory: amount,
  disk: amount,
  /** Replaces `cpu`. */
  cores: amount,
  driver: v.exactOptional(v.picklist(['raw_exec', 'exec'])),
  memoryMax: amount,
  /** A second task, which shares its cores. */
  sidecar: flag,
  /** A change replaces the allocations. */
  meta: amount,
  hasCheck: flag,
  /** The `health_check` of its updates, and of its migrations. */
  updateCheck: v.exactOptional(v.picklist(['task_states', 'manual'])),
  migrateCheck: v.exactOptional(v.literal('task_states')),
  hasScalingPolicy: flag,
  /** In seconds. */
  shutdownDelay: amount,
  priority: amount,
  maxParallel: amount,
  /** Default: that of updates, but at least 1. */
  maxMigrating: amount,
  /** In seconds; 0 for none. */
  progressDeadline: amount,
  allAtOnce: flag,
  canary: amount,
  autoPromote: flag,
  autoRevert: flag,
  datacenter: v.exactOptional(v.string()),
  pool: v.exactOptional(v.string()),
  constraint: v.exactOptional(v.picklist([...CONDITION_NAMES, ...RARE_CONDITION_NAMES])),
  /** The block with `constraint`. Default: the group. */
  scope: v.exactOptional(v.picklist(['job', 'task'])),
  /** The job prefers nodes that match this, and the group avoids those that match `aversion`. */
  affinity: v.exactOptional(v.picklist(AFFINITY_NAMES)),
  aversion: v.exactOptional(v.picklist(AFFINITY_NAMES)),
  /** Empty for any. */
  rack: v.exactOptional(v.string()),
  distinct: v.exactOptional(v.picklist(['hosts', 'racks', 'two-per-rack', 'job-hosts', 'job-racks', 'off'])),
  spread: flag,
  /** The target of `spread` for the first datacenter. Default: an even spread. */
  percent: amount,
  /** Adds a spread of the job, over an attribute that some nodes lack. */
  spreadsLevels: flag,
  port: v.exactOptional(
    v.picklist(['static', 'dynamic', 'bridge', 'private', 'shared', 'static-of-task', 'dynamic-of-task']),
  ),
  /** Makes that port private. */
  closesPort: flag,
  volume: v.exactOptional(
    v.picklist(['sticky', 'single-writer', 'writer', 'reader', 'static-writer', 'static-reader', 'certificates']),
  ),
  csi: v.exactOptional(v.picklist(CSI_REQUEST_NAMES)),
  /** Replace the mount flags of `csi`. */
  mountFlags: v.exactOptional(v.array(v.string())),
  /** Makes the task a CSI plugin: one for block storage, one that only mounts, as for NFS, or one without its controller. */
  plugin: v.exactOptional(v.picklist(['attaches', 'mounts', 'node-only'])),
  stickyDisk: flag,
  disconnect: v.exactOptional(
    v.picklist([
      'replace',
      'keep-original',
      'keep-replacement',
      'longest-running',
      'wait',
      'no-window',
      'stop-on-client',
    ]),
  ),
  reschedule: v.exactOptional(v.picklist(['never', 'once', 'thrice', 'evenly', 'slowly'])),
  launch: v.exactOptional(v.picklist(['periodic', 'no-overlap', 'dispatch'])),
});

export type JobFile = v.InferOutput<typeof JOB_FILE>;

export const STATIC_PORT = 8080;
export const VOLUME = 'data';
/** The volume of the ingress. */
export const CERTIFICATES = 'certificates';
export const STATIC_VOLUME = 'static';
export const LAUNCH_PERIOD_MS = 12 * HOUR;

const nanos = (ms: number): number => ms * 1e6;

const DISCONNECT = {
  replace: { LostAfter: nanos(HOUR) },
  'keep-original': { LostAfter: nanos(20 * MINUTE), Reconcile: 'keep_original' },
  'keep-replacement': { LostAfter: nanos(HOUR), Reconcile: 'keep_replacement' },
  'longest-running': { LostAfter: nanos(HOUR), Reconcile: 'longest_running' },
  wait: { LostAfter: nanos(20 * MINUTE), Replace: false },
  'no-window': { Replace: false },
  'stop-on-client': { StopOnClientAfter: nanos(MINUTE) },
};

const SERVICE = {
  Name: 'app',
  Provider: 'nomad',
  AddressMode: 'host',
  PortLabel: 'http',
  Checks: [{ Type: 'tcp', Interval: nanos(10 * SECOND), Timeout: nanos(SECOND) }],
};

const RESCHEDULE = {
  never: { Attempts: 0, Unlimited: false },
  once: { Attempts: 1, Interval: nanos(HOUR), Delay: nanos(10 * SECOND), DelayFunction: 'constant', Unlimited: false },
  thrice: {
    Attempts: 3,
    Interval: nanos(5 * HOUR),
    Delay: nanos(20 * SECOND),
    DelayFunction: 'exponential',
    MaxDelay: nanos(MINUTE),
    Unlimited: false,
  },
  evenly: {
    Attempts: 4,
    Interval: nanos(HOUR),
    Delay: nanos(10 * SECOND),
    DelayFunction: 'constant',
    Unlimited: false,
  },
  slowly: {
    Attempts: 0,
    Delay: nanos(15 * MINUTE),
    DelayFunction: 'fibonacci',
    MaxDelay: nanos(HOUR),
    Unlimited: true,
  },
};

export const isBatch = ({ type }: { readonly type?: string }): boolean => type === 'batch' || type === 'sysbatch';
export const isOnEveryNode = ({ type }: { readonly type?: string }): boolean =>
  type === 'system' || type === 'sysbatch';
/** The time of the last launch that was due. */
export const dueLaunchMs = (nowMs: number): number => nowMs - ((nowMs - 7 * MINUTE) % LAUNCH_PERIOD_MS);
export const behaviorOf = (group: TaskGroup): string => group.tasks[0]?.env['BEHAVIOR'] ?? '';
export const workMsOf = (group: TaskGroup): number => Number(group.tasks[0]?.env['WORK']) * SECOND;

/** The job as a client of the API would submit it. */
export function jobOf(id: string, file: JobFile): Job {
  const { type = 'service', launch } = file;
  const schedule = { Enabled: true, SpecType: 'cron', Spec: '7 */12 * * *', ProhibitOverlap: launch === 'no-overlap' };
  const wire = {
    ID: id,
    Namespace: keyOf(id).namespace,
    Name: id,
    Type: type,
    ...(file.isApp && { Meta: { steppe_deploy: 'true' } }),
    ...(file.isAppPart && { Meta: { steppe_deploy_app: id.split('/')[0] } }),
    Priority: file.priority,
    Datacenters: [file.datacenter ?? '*'],
    NodePool: file.pool,
    AllAtOnce: file.allAtOnce,
    Constraints: [
      ...ownConstraint(file, 'job'),
      ...(file.distinct === 'job-hosts' ? [{ Operand: 'distinct_hosts' }] : []),
      ...(file.distinct === 'job-racks' ? [{ LTarget: RACK, Operand: 'distinct_property', RTarget: '2' }] : []),
    ],
    Affinities: file.affinity && [{ ...wireOf(file.affinity), Weight: 75 }],
    Spreads: file.spreadsLevels ? [{ Attribute: '${meta.level}', Weight: 25 }] : [],
    TaskGroups: [
      groupOf('app', withinVolumeLimits(file)),
      ...(file.twoGroups ? [groupOf('aux', auxiliary(file))] : []),
    ],
    ...(launch && (launch === 'dispatch' ? { ParameterizedJob: {} } : { Periodic: schedule })),
  };
  return JOB_WIRE.decode(wire, 'Job');
}

/** Drops the settings that validation refuses beside the file's CSI volume. */
function withinVolumeLimits(file: JobFile): JobFile {
  if (file.csi === undefined) return file;
  if (file.csi === 'per-alloc') return isOnEveryNode(file) ? { ...file, csi: 'share-writer' } : { ...file, canary: 0 };
  return CSI_REQUESTS[file.csi].AccessMode.includes('single') ? { ...file, count: 1 } : file;
}

/** A group without features, which every other release changes. */
const auxiliary = ({ type = 'service', release = 0, autoPromote = false, waitingCount }: JobFile): JobFile => ({
  type,
  autoPromote,
  release: Math.floor(release / 2),
  ...(waitingCount !== undefined && { waitingCount, count: waitingCount }),
});

function groupOf(name: string, file: JobFile): object {
  const { maxParallel = 1, canary = 0, autoPromote = false, port } = file;
  const targets = file.percent === undefined ? [] : [{ Value: 'dc1', Percent: file.percent }];
  const Update = {
    MaxParallel: maxParallel,
    Canary: canary,
    AutoPromote: autoPromote && canary > 0,
    AutoRevert: file.autoRevert,
    HealthCheck: file.updateCheck,
    ProgressDeadline: nanos((file.progressDeadline ?? 600) * SECOND),
  };
  return {
    Name: name,
    Count: file.count ?? 1,
    Constraints: constraintsOf(file),
    Affinities: file.aversion && [{ ...wireOf(file.aversion), Weight: -25 }],
    Meta: {
      META: String(file.meta ?? 0),
      ...(file.closesPort && port !== undefined && { steppe_private_ports: 'http' }),
      ...(name === 'aux' && 'waitingCount' in file && { steppe_update_after: 'app' }),
    },
    Tasks: [
      { ...taskOf(file), Constraints: ownConstraint(file, 'task') },
      ...(file.sidecar ? [{ ...taskOf({ cpu: 50, memory: 50 }), Name: 'sidecar' }] : []),
    ],
    Services: file.hasCheck && port?.endsWith('task') === false ? [SERVICE] : [],
    ShutdownDelay: file.shutdownDelay && nanos(file.shutdownDelay * SECOND),
    Disconnect: file.disconnect && DISCONNECT[file.disconnect],
    ReschedulePolicy: file.reschedule && RESCHEDULE[file.reschedule],
    Networks: port?.endsWith('task') === false ? [networkOf(port)] : [],
    Volumes: volumesOf(file),
    ...(!isBatch(file) && { Update }),
    ...(!isBatch(file) &&
      !isOnEveryNode(file) && {
        Migrate: { MaxParallel: file.maxMigrating ?? Math.max(1, maxParallel), HealthCheck: file.migrateCheck },
      }),
    ...(file.hasScalingPolicy && { Scaling: { Min: 0, Max: 100, Enabled: true } }),
    ...(file.spread && { Spreads: [{ Attribute: '${node.datacenter}', Weight: 100, SpreadTarget: targets }] }),
    EphemeralDisk: { Sticky: file.stickyDisk, Migrate: file.stickyDisk, SizeMB: file.disk ?? 300 },
  };
}

function networkOf(port: NonNullable<JobFile['port']>): object {
  if (port === 'shared' || port.startsWith('static'))
    return { ReservedPorts: [{ Label: 'http', Value: STATIC_PORT, IgnoreCollision: port === 'shared' }] };
  if (port === 'bridge') return { Mode: port, DynamicPorts: [{ Label: 'http', To: -1 }] };
  return { Mode: 'host', DynamicPorts: [{ Label: 'http', HostNetwork: port === 'private' ? port : '' }] };
}

const HOST_REQUESTS = {
  sticky: { Source: VOLUME, AccessMode: 'single-node-writer', Sticky: true },
  'single-writer': { Source: VOLUME, AccessMode: 'single-node-single-writer' },
  certificates: { Source: CERTIFICATES },
  writer: { Source: VOLUME },
  reader: { Source: VOLUME, ReadOnly: true },
  'static-writer': { Source: STATIC_VOLUME },
  'static-reader': { Source: STATIC_VOLUME, ReadOnly: true },
};

function volumesOf({ volume, csi, mountFlags }: JobFile): object {
  return {
    ...(volume && { [VOLUME]: { Name: VOLUME, Type: 'host', ...HOST_REQUESTS[volume] } }),
    ...(csi && {
      [CSI_LABEL]: {
        Name: CSI_LABEL,
        Type: 'csi',
        AttachmentMode: 'file-system',
        ...CSI_REQUESTS[csi],
        ...(mountFlags && { MountOptions: { MountFlags: mountFlags } }),
      },
    }),
  };
}

const ownConstraint = ({ constraint, scope }: JobFile, block: JobFile['scope']): readonly object[] =>
  constraint !== undefined && scope === block ? [wireOf(constraint)] : [];

const constraintsOf = ({ rack, distinct, ...file }: JobFile): readonly object[] => [
  ...ownConstraint(file, undefined),
  ...(rack ? [{ LTarget: RACK, Operand: '=', RTarget: rack }] : []),
  ...(distinct === 'hosts' ? [{ Operand: 'distinct_hosts', RTarget: 'true' }] : []),
  ...(distinct === 'off' ? [{ Operand: 'distinct_hosts', RTarget: 'false' }] : []),
  ...(distinct === 'racks' ? [{ LTarget: RACK, Operand: 'distinct_property' }] : []),
  ...(distinct === 'two-per-rack' ? [{ LTarget: RACK, Operand: 'distinct_property', RTarget: '2' }] : []),
];

const taskOf = ({
  release = 0,
  behavior = 'works',
  work = 30,
  cpu = 100,
  cores = 0,
  driver = 'raw_exec',
  memory = 200,
  killTimeout = 5,
  memoryMax,
  port,
  plugin,
}: JobFile): object => ({
  Name: 'main',
  Driver: driver,
  Config: { command: 'app' },
  Env: { RELEASE: String(release), BEHAVIOR: behavior, WORK: String(work), ...(plugin && { PLUGIN: plugin }) },
  CSIPluginConfig: plugin && { ID: PLUGIN, Type: plugin === 'node-only' ? 'node' : 'monolith' },
  Resources: {
    Cores: cores,
    CPU: cores > 0 ? 0 : cpu,
    MemoryMB: memory,
    MemoryMaxMB: memoryMax,
    Networks: port?.endsWith('task') ? [networkOf(port)] : [],
  },
  KillTimeout: nanos(killTimeout * SECOND),
});
