import type { AssignedAllocation, NodeRegistration, Task } from '@steppe/domain';
import { hasRoutedService } from '@steppe/domain/internal';
import type { Clock, Logger, Random } from '@steppe/runtime';
import { reservedName } from '@steppe/values/internal';
import type { AllocationHook, AllocHookContext, ServicesHealth } from '../hooks/allocation-hook.js';
import { AttachedHooks } from '../hooks/attached-hooks.js';
import { DirectoriesHook } from '../hooks/directories-hook.js';
import { HookContexts, type HookContextsDeps } from './hook-contexts.js';
import { HookMemory } from './hook-memory.js';
import { IdentityHook, type SignIdentities } from '../hooks/identity-hook.js';
import { NetworkHook } from './network-hook.js';
import { validationHook, type ValidationHookDeps } from '../hooks/validation-hook.js';
import type { TextReader } from '../host/text-reader.js';
import { privatePortsHook } from '../networks/private/private-ports-hook.js';
import type { PrivatePorts } from '../networks/private/private-ports.js';
import { IngressDelay, type IngressDelayDeps } from '../ingress/ingress-delay.js';
import { RollingRestart, type RollingRestartDeps } from '../restarts/rolling-restart.js';
import { Redaction } from '../task/redaction.js';
import type { RecoveryFallbacks } from '../task/task-recovery.js';
import { TaskRunner, type TaskDefinition } from '../task/task-runner.js';
import type { AllocDirs } from '../alloc-fs/alloc-dirs.js';
import { flushTree } from '../alloc-fs/flush-tree.js';
import { AllocNetwork, networkProblem, type NodeNetworks } from './alloc-network.js';
import type { AllocRecord } from './alloc-record.js';
import { restartPolicyOf, restartsOnSuccess } from '../task/task-lifecycle.js';
import { groupOf, TaskStarts } from './task-starts.js';

/** The parts of the node that every allocation uses. */
export interface NodeDeps extends RecoveryFallbacks, ValidationHookDeps, Pick<IngressDelayDeps, 'awaitIngress'> {
  /** Contributed hooks, in order; default: none. */
  readonly hooks?: readonly AllocationHook[];
  readonly directories: AllocDirs;
  readonly networks: NodeNetworks;
  /** Closes private ports. If it is absent, they are treated like any other port. */
  readonly privatePorts?: PrivatePorts | undefined;
  /** Reads files of the node. */
  readonly read: TextReader;
  /** The node's registration. */
  readonly node: () => NodeRegistration;
  /** Part of the agent's environment that tasks may see. */
  readonly host: Readonly<Record<string, string>>;
  /** Replaces `host` for a task that an earlier release has started. Default: `host`. */
  readonly formerHost?: Readonly<Record<string, string>>;
  /** The parent cgroup of all tasks; default `nomad.slice`. */
  readonly parentCgroup?: string | undefined;
  readonly signIdentities: SignIdentities;
  /** Without it, restarts for changed templates and tokens happen at once. */
  readonly restartSlots?: Pick<RollingRestartDeps, 'servers' | 'unreachableTimeoutMs'> | undefined;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

export interface AllocPartsOptions {
  readonly maxKillTimeoutMs: number;
  readonly record: AllocRecord | undefined;
  /** Whether the machine has rebooted since the record was stored. */
  readonly isRebooted: boolean;
}

export interface AllocPartsDeps
  extends NodeDeps,
    Pick<HookContextsDeps, 'assigned' | 'request' | 'onChange' | 'reported'> {
  /** Called when the phase of a task has changed. */
  readonly onPhase: () => void;
}

/** The task runners and hooks of one allocation, wired to each other. */
export class AllocParts {
  /** Why the allocation cannot run on this node; `undefined` if it can. It has no tasks then. */
  readonly refusal: string | undefined;
  readonly tasks: ReadonlyMap<string, TaskRunner>;
  readonly network: AllocNetwork;
  readonly identity: IdentityHook;
  readonly starts: TaskStarts;
  readonly memory: HookMemory;
  readonly contexts: HookContexts;
  readonly hooks: AttachedHooks;
  readonly ingressDelay: IngressDelay;
  readonly redaction: Redaction = new Redaction(() => (this.#isAttached ? this.hooks.secretValues() : []));
  /** Hooks may record events while they are being attached. */
  #isAttached = false;
  #rollingRestart: RollingRestart | undefined;
  readonly #definitions = new Map<string, TaskDefinition>();
  readonly #deps: AllocPartsDeps;

  constructor(options: AllocPartsOptions, shared: AllocPartsDeps) {
    const deps = { ...shared, node: withFirstMetadata(shared.node) };
    const { record, isRebooted } = options;
    const allocId = deps.assigned().allocation.id;
    const group = groupOf(deps.assigned());
    this.#deps = deps;
    const logger = deps.logger.named('alloc_runner').with({ alloc_id: allocId });
    const kept = (): readonly string[] => (this.hooks.report().services ?? []).map(({ id }) => id);
    this.ingressDelay = new IngressDelay(allocId, { ...deps, kept, logger });
    this.refusal = refusalOf(deps.assigned(), record, deps);
    const tasks = this.refusal === undefined ? (group?.tasks ?? []) : [];
    this.tasks = new Map(tasks.map((task) => [task.name, this.#createRunner(task, options)]));
    const mayExist =
      record?.network !== undefined || Object.values(record?.tasks ?? {}).some(({ state }) => state.state !== 'dead');
    const before = isRebooted ? undefined : record?.network;
    this.network = new AllocNetwork({ allocId, group, before, mayExist }, deps);
    this.identity = new IdentityHook({ allocId, renewals: record?.renewals }, deps);
    this.starts = new TaskStarts({
      ...deps,
      network: this.network,
      recordOf: (task) => this.tasks.get(task)?.machine.record,
      tokens: (task) => this.identity.variables(task),
      mounts: (task) => this.hooks.forTask(task).mounts(),
    });
    const flush = (): Promise<void> => flushTree(deps.directories.root(allocId));
    this.memory = new HookMemory(record?.hooks ?? {}, { flush, onChange: deps.onChange, logger });
    this.contexts = new HookContexts({
      ...deps,
      allocId,
      isRestored: record !== undefined,
      network: this.network,
      starts: this.starts,
      tasks: [...this.tasks.values()],
      tokenOf: (task, identity) => this.identity.tokens.of(task, identity),
      redaction: this.redaction,
      rollingRestart: () => this.#rollingRestart,
      memory: this.memory,
    });
    this.hooks = new AttachedHooks({
      hooks: tasks.length === 0 ? [] : [...this.#coreHooks(), ...(deps.hooks ?? [])],
      allocation: (hook) => this.contexts.allocation(hook),
      tasks: this.contexts.tasks,
      redaction: this.redaction,
      logger,
    });
    this.#isAttached = true;
  }

  /** Applies the current job. The set of tasks never changes: a job version with other tasks gets a new allocation. */
  update({ isNewJob }: { readonly isNewJob: boolean }): void {
    const assigned = this.#deps.assigned();
    for (const task of groupOf(assigned)?.tasks ?? []) this.#definitions.set(task.name, definitionOf(task, assigned));
    this.hooks.updated({ isNewJob });
  }

  #createRunner(task: Task, { record, ...options }: AllocPartsOptions): TaskRunner {
    const { name } = task;
    const { assigned, drivers, logger } = this.#deps;
    const first = definitionOf(task, assigned());
    return new TaskRunner(
      { ...options, record: record?.tasks[name] },
      {
        ...this.#deps,
        logger: logger.named('alloc_runner.task_runner').with({ alloc_id: assigned().allocation.id }),
        allocId: assigned().allocation.id,
        driver: drivers.get(task.driver),
        definition: () => this.#definitions.get(name) ?? first,
        redaction: this.redaction,
        ingressDelay: this.ingressDelay,
        hooks: () => this.hooks.forTask(name),
        build: (...parts) => this.starts.build(name, ...parts),
      },
    );
  }

  /** The hooks that no task can run without. They come first, and cannot be replaced. */
  #coreHooks(): readonly AllocationHook[] {
    const deps = {
      ...this.#deps,
      network: this.network,
      abilities: (task: Task) => this.starts.abilities(task),
      onReplaced: () => this.hooks.updated({ isNewJob: false }),
    };
    return [
      { name: 'validate', attach: (allocation) => validationHook(allocation, deps) },
      { name: 'identity', attach: () => this.identity },
      { name: 'alloc_dir', attach: (allocation) => new DirectoriesHook(allocation, deps) },
      {
        name: reservedName('private_ports'),
        attach: (allocation) => deps.privatePorts && privatePortsHook(allocation, deps.privatePorts),
      },
      { name: 'network', attach: (allocation) => new NetworkHook(allocation, deps) },
      {
        name: 'rolling_restart',
        remembersFiles: false,
        attach: (allocation) => this.#attachRollingRestart(allocation),
      },
    ];
  }

  #attachRollingRestart(allocation: AllocHookContext): RollingRestart | undefined {
    const { restartSlots } = this.#deps;
    const { type } = allocation.current().job;
    if (restartSlots === undefined || (type !== 'service' && type !== 'system')) return undefined;
    const servicesHealth = (): ServicesHealth => this.hooks.servicesHealth();
    this.#rollingRestart = new RollingRestart(allocation, { ...this.#deps, ...restartSlots, servicesHealth });
    return this.#rollingRestart;
  }
}

/** An allocation keeps the metadata that it started with, so that a change neither restarts nor splits its tasks. */
function withFirstMetadata(node: () => NodeRegistration): () => NodeRegistration {
  let meta: NodeRegistration['meta'] | undefined;
  return () => {
    const current = node();
    meta ??= current.meta;
    return current.meta === meta ? current : { ...current, meta };
  };
}

const REFUSED = 'Unable to add allocation due to error';

function refusalOf(assigned: AssignedAllocation, record: AllocRecord | undefined, deps: NodeDeps): string | undefined {
  const group = groupOf(assigned);
  // Servers never place an allocation without tasks, but if one did, it would otherwise never end.
  if (group === undefined || group.tasks.length === 0) return 'The job has no such task group';
  // Tasks from before the agent restarted may still be running.
  if (record !== undefined && Object.keys(record.tasks).length > 0) return undefined;
  const problem = networkProblem(group, deps.drivers);
  if (problem !== undefined) return `${REFUSED}: failed to configure network manager: ${problem}`;
  // The servers have been told that it has failed, and would never stop it.
  return record && `${REFUSED}: it was rejected before the agent restarted`;
}

const definitionOf = (task: Task, assigned: AssignedAllocation): TaskDefinition => ({
  task,
  restartPolicy: restartPolicyOf(task, groupOf(assigned)),
  restartsOnSuccess: restartsOnSuccess(task, assigned.job),
  isRouted: hasRoutedService(assigned.job, task.services),
});
