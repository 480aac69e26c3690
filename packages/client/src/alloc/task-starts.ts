import {
  TASK_RESOURCES_WIRE,
  type AssignedAllocation,
  type NodeRegistration,
  type Task,
  type TaskGroup,
} from '@steppe/domain';
import { identitiesOf, portsOfNetworks } from '@steppe/domain/internal';
import type { TaskDriver, TaskStart } from '../drivers/task-driver.js';
import type { DriverAbilities, TaskMount } from '../drivers/alloc-context.js';
import { taskAbilities } from '../drivers/task-abilities.js';
import type { Variables } from '../hooks/allocation-hook.js';
import { tokenVariable } from '../identity/token-destinations.js';
import type { GroupInput } from '../interpolation/alloc-variables.js';
import { InterpolationBudget, interpolateText } from '../interpolation/references.js';
import { scopeOf } from '../interpolation/scope.js';
import { taskEnvironment, type TaskEnvironment } from '../interpolation/task-environment.js';
import type { AllocDirs, TaskFolders } from '../alloc-fs/alloc-dirs.js';
import type { AllocNetwork } from './alloc-network.js';
import { turnForEnvironment } from '../task/environment-turns.js';
import type { TaskRecord } from '../task/task-record.js';
import { reservedCores, withCores } from './reserved-cores.js';
import { taskMounts } from '../volumes/volume-mounts.js';

export interface TaskStartsDeps {
  readonly assigned: () => AssignedAllocation;
  readonly drivers: ReadonlyMap<string, TaskDriver>;
  readonly directories: AllocDirs;
  readonly network: AllocNetwork;
  readonly node: () => NodeRegistration;
  /** Part of the agent's environment that tasks may see. */
  readonly host: Variables;
  /** Replaces `host` for a task that an earlier release has started. Default: `host`. */
  readonly formerHost?: Variables;
  readonly recordOf: (task: string) => TaskRecord | undefined;
  /** The parent cgroup of all tasks; default `nomad.slice`. */
  readonly parentCgroup?: string | undefined;
  /** Writes the files of a task's tokens. @returns those for its environment, by variable name */
  readonly tokens: (task: Task) => Promise<Variables>;
  /** The mounts that hooks add to a task. */
  readonly mounts: (task: string) => readonly TaskMount[];
}

interface HookVariables {
  readonly added: Variables;
  readonly references: Variables;
  readonly isFinal?: boolean;
}

const DIRECTORIES_IN_CONTAINER = { shared: '/alloc', local: '/local', secrets: '/secrets' } as const;
const TASK_RESOURCES = { ...TASK_RESOURCES_WIRE.empty, cpu: 100, memoryMb: 300 } as const;
const DEFAULT_LOGS = { maxFiles: 10, maxFileSizeMb: 10, disabled: false } as const;

/** Builds the start parameters of an allocation's tasks. */
export class TaskStarts {
  readonly #deps: TaskStartsDeps;
  readonly #environments = new Map<string, Variables>();
  /** The variables from hooks, for each environment that lacks tokens. */
  readonly #withoutTokens = new Map<string, HookVariables>();

  constructor(deps: TaskStartsDeps) {
    this.#deps = deps;
  }

  /** The latest environment of a task; empty before the first one. */
  environment(name: string): Variables {
    return this.#environments.get(name) ?? {};
  }

  /**
   * The environment for commands in a task that was recovered before the servers had sent its tokens; `undefined` for
   * other tasks.
   */
  async buildEnvironmentWithTokens(name: string): Promise<Variables | undefined> {
    const fromHooks = this.#withoutTokens.get(name);
    if (fromHooks === undefined) return undefined;
    // A token file that cannot be written must not fail commands and checks. The identity hook logs that.
    const built = await this.#buildEnvironment(name, fromHooks).catch(() => undefined);
    return built?.env;
  }

  /** Values for the variables of the group that depend on the agent. */
  placement(): Pick<GroupInput, 'allocDir' | 'parentCgroup'> {
    const { assigned, directories, parentCgroup } = this.#deps;
    return { allocDir: directories.root(assigned().allocation.id), parentCgroup };
  }

  /** Paths of a task's directories as the task sees them. */
  folderNames(task: Task, allocId: string): Pick<TaskFolders, 'shared' | 'local' | 'secrets'> {
    const isContained = this.abilities(task).fileSystem === 'own';
    return isContained ? DIRECTORIES_IN_CONTAINER : this.#deps.directories.task(allocId, task.name);
  }

  abilities(task: Task): DriverAbilities {
    return taskAbilities(this.#deps.drivers.get(task.driver), task, this.#deps.recordOf(task.name)?.handle);
  }

  /**
   * Builds what a driver needs to start a task.
   * @param added - variables that replace those of the job
   * @param isFinal - whether the task will start with the result
   */
  async build(name: string, added: Variables = {}, references: Variables = {}, isFinal = false): Promise<TaskStart> {
    const { assigned, directories: disk, network, node } = this.#deps;
    const { allocation, job } = assigned();
    const { group, task } = taskOf(assigned(), name);
    const directories = disk.task(allocation.id, name);
    const abilities = this.abilities(task);
    const { env, config } = await this.#buildEnvironment(name, { added, references, isFinal });
    const lacksTokens = identitiesOf(task).some((each) => each.env && !Object.hasOwn(env, tokenVariable(each)));
    if (lacksTokens) this.#withoutTokens.set(name, { added, references });
    else this.#withoutTokens.delete(name);
    this.#environments.set(name, env);
    const scope = scopeOf({ job, node: node() }, env);
    const budget = new InterpolationBudget();
    const interpolate = (text: string): string => interpolateText(text, scope, budget);
    const { dns, fallbackDns, agentDns } = await network.resolver(abilities, interpolate);
    return {
      allocId: allocation.id,
      taskName: name,
      config,
      env,
      user: task.user,
      resources: withCores(task.resources ?? TASK_RESOURCES, allocation, name),
      taskFolder: directories.root,
      logFolder: directories.logs,
      logs: task.logConfig ?? DEFAULT_LOGS,
      surroundings: {
        folders: {
          allocation: disk.root(allocation.id),
          shared: directories.shared,
          local: directories.local,
          secrets: directories.secrets,
        },
        canMount: disk.canMount === true,
        fileSystem: abilities.fileSystem,
        origin: {
          namespace: allocation.namespace,
          jobId: job.id,
          jobName: job.name,
          parentJobId: job.parentId,
          group: group.name,
          nodeId: node().id,
          nodeName: node().name,
        },
        ports: allocation.allocatedResources?.shared?.ports ?? [],
        taskPorts: portsOfNetworks(allocation.allocatedResources?.tasks[name]?.networks),
        mounts: [
          ...taskMounts({ allocation, group, task, node: node(), interpolate }),
          ...this.#deps.mounts(name).map((mount) => ({ ...mount, target: interpolate(mount.target) })),
        ],
        network: network.current,
        dns,
        fallbackDns,
        agentDns,
        cores: reservedCores(allocation, name),
        processors: node().resources,
      },
    };
  }

  /** The driver settings of a task before its hooks have run. References to what they provide stay in the text. */
  async resolveEarlyConfig(name: string): Promise<TaskEnvironment['config']> {
    const { task } = taskOf(this.#deps.assigned(), name);
    // A template may replace any variable of the job.
    const replaceable = task.templates.some(({ env }) => env) ? Object.keys(task.env) : [];
    const added = Object.fromEntries(replaceable.map((variable) => [variable, `\${${variable}}`]));
    return (await this.#buildEnvironment(name, { added, references: {} }, async () => ({}))).config;
  }

  async #buildEnvironment(
    name: string,
    fromHooks: HookVariables,
    tokens = this.#deps.tokens,
  ): Promise<TaskEnvironment> {
    const { assigned, formerHost, network, node, parentCgroup, recordOf } = this.#deps;
    const { handle, hasAllowlist = false } = recordOf(name) ?? {};
    const host = (handle === undefined || hasAllowlist ? undefined : formerHost) ?? this.#deps.host;
    const { allocation, job } = assigned();
    const { group, task } = taskOf(assigned(), name);
    await turnForEnvironment({ job, group, task });
    return taskEnvironment({
      allocation,
      job,
      group,
      task,
      node: node(),
      directories: this.folderNames(task, allocation.id),
      groupAddress: network.current?.address ?? '',
      groupInterface: network.current?.interfaceName,
      host: { ...(this.abilities(task).environment === 'own' ? {} : host), ...this.#portVariable(task) },
      parentCgroup,
      tokens: await tokens(task),
      ...fromHooks,
    });
  }

  #portVariable(task: Task): Variables {
    const { assigned, network } = this.#deps;
    const { portVariable } = this.abilities(task);
    const [port, ...others] = assigned().allocation.allocatedResources?.shared?.ports ?? [];
    if (portVariable === undefined || port === undefined || others.length > 0) return {};
    // In the node's network, nothing forwards to the port that `to` names.
    return { [portVariable]: `${network.current !== undefined && port.to > 0 ? port.to : port.value}` };
  }
}

export const groupOf = ({ allocation, job }: Pick<AssignedAllocation, 'allocation' | 'job'>): TaskGroup | undefined =>
  job.taskGroups.find(({ name }) => name === allocation.taskGroup);

/** @throws an `Error` if the job no longer has the task */
function taskOf(assigned: AssignedAllocation, name: string): { readonly group: TaskGroup; readonly task: Task } {
  const group = groupOf(assigned);
  const task = group?.tasks.find((each) => each.name === name);
  if (group === undefined || task === undefined) throw new Error(`job has no task ${JSON.stringify(name)} any more`);
  return { group, task };
}
