// The job of the watcher, its policy, and the job that tries a receiver from a node.
import type { Job, JobInput, TaskGroupInput, TaskInput } from '@steppe/api';
import { nanoseconds, programTask, type ShippedProgram } from '@steppe/apps/internal';
import { NOTIFICATIONS, TRIAL_JOB } from './variables.js';

export const WATCHER_TASK = 'watcher';
/** The key of the job's `meta` that marks it. Its value changes with the settings, which restarts the task. */
export const SETTINGS_META = 'steppe.notifications';

/**
 * Allows what `steppe doctor` needs. Only the closest rule applies to a namespace, so the watcher's repeats the
 * capabilities.
 */
export const WATCHER_POLICY = `agent { policy = "read" }
node { policy = "read" }
operator { policy = "read" }
plugin { policy = "read" }
namespace "*" { capabilities = ["list-jobs", "read-job"] }
namespace "${NOTIFICATIONS}" {
  capabilities = ["list-jobs", "read-job"]
  variables {
    path "watcher/*" { capabilities = ["read", "write"] }
  }
}
`;

/** Where the watcher runs. Nodes are identified by their IDs, because they choose their own names and metadata. */
export interface Placement {
  /** The only node that may run the watcher, or an empty string if any node may. */
  readonly only: string;
  /** The preferred nodes, one for each allocation. */
  readonly chosen: readonly string[];
  readonly onServers: readonly string[];
}

const NODE_ID = '${node.unique.id}';
const SANDBOX = { LTarget: '${attr.driver.node.isolation}', Operand: 'set_contains', RTarget: 'sandbox' };
const seconds = (count: number): number => nanoseconds(count * 1_000);

const taskOf = (program: ShippedProgram, args: readonly string[], MemoryMB: number): TaskInput => ({
  Name: WATCHER_TASK,
  ...programTask(program, { args, heartbeat: '1m' }),
  Identity: { Env: true },
  Resources: { CPU: 50, MemoryMB },
  LogConfig: { MaxFiles: 2, MaxFileSizeMB: 1 },
});

const jobOf = (id: string, nodeId: string, group: TaskGroupInput): JobInput => ({
  ID: id,
  Name: id,
  Namespace: NOTIFICATIONS,
  NodePool: 'all',
  Priority: 80,
  Constraints: [SANDBOX, ...(nodeId === '' ? [] : [{ LTarget: NODE_ID, Operand: '=', RTarget: nodeId }])],
  TaskGroups: [{ Name: WATCHER_TASK, EphemeralDisk: { SizeMB: 20 }, ...group }],
});

export const watcherJob = (
  program: ShippedProgram,
  { only, chosen, onServers }: Placement,
  index: number,
): JobInput => ({
  ...jobOf(NOTIFICATIONS, only, {
    Count: chosen.length,
    // The job has no deployments, because a failed one would stop the replacement of allocations.
    Update: { MaxParallel: 0 },
    RestartPolicy: { Mode: 'delay', Attempts: 5, Interval: seconds(60), Delay: seconds(2) },
    ReschedulePolicy: { Unlimited: true, Delay: seconds(5), MaxDelay: seconds(60) },
    Tasks: [taskOf(program, [], 192)],
  }),
  Meta: { [SETTINGS_META]: `${index}` },
  // These are affinities and not constraints, so that any node can take over after a loss or a restore.
  Affinities: [
    ...[chosen, onServers]
      .filter((ids) => ids.length > 0)
      .map((ids) => ({ LTarget: NODE_ID, Operand: 'set_contains_any', RTarget: ids.join(','), Weight: 100 })),
    // A node without any match would be judged by its fit alone, and a full one could win.
    { ...SANDBOX, Weight: 1 },
  ],
});

/** Reads the placement back from a job that `watcherJob` has created. */
export function placementOf({ Affinities }: Job, only: string): Placement {
  const [chosen = [], onServers = []] = (Affinities ?? []).flatMap(({ LTarget, RTarget }) =>
    LTarget === NODE_ID ? [RTarget.split(',')] : [],
  );
  return { only, chosen, onServers };
}

export const trialJob = (program: ShippedProgram, nodeId: string): JobInput => ({
  ...jobOf(TRIAL_JOB, nodeId, {
    RestartPolicy: { Attempts: 0 },
    ReschedulePolicy: { Attempts: 0 },
    Tasks: [taskOf(program, ['test', '${node.unique.name}'], 128)],
  }),
  Type: 'batch',
});
