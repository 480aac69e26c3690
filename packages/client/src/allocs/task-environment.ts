import type { Allocation, Job, NodeRegistration, Task, TaskGroup } from '@steppe/domain';
import { allocationIndex, coresText, isSecretName } from '@steppe/domain';
import type { TaskFolders } from './alloc-folders.js';
import type { Resolve } from './interpolate.js';
import { interpolate, InterpolationBudget, interpolateText } from './interpolate.js';
import { portVariables, variableName } from './port-variables.js';

export interface TaskEnvironmentInput {
  readonly allocation: Allocation;
  readonly job: Job;
  readonly group: TaskGroup;
  readonly task: Task;
  readonly node: NodeRegistration;
  /** As the task sees them. */
  readonly folders: Pick<TaskFolders, 'shared' | 'local' | 'secrets'>;
  /** Address of the group in its own network; default: none. */
  readonly groupAddress?: string;
  /** Signed identity tokens that the task wants in its environment, by variable name. */
  readonly tokens: Readonly<Record<string, string>>;
  /** Part of the agent's environment that tasks may see. */
  readonly host: Readonly<Record<string, string>>;
  /** The cgroup that contains those of all tasks; default `nomad.slice`. */
  readonly parentCgroup?: string | undefined;
  /** Variables that replace those of the job, such as the ones from templates; default: none. */
  readonly added?: Readonly<Record<string, string>>;
}

export interface TaskEnvironment {
  readonly env: Readonly<Record<string, string>>;
  /** Driver settings with references replaced. */
  readonly config: Readonly<Record<string, unknown>>;
}

/** Variable that holds the token of the default identity. */
export const TOKEN_VARIABLE = 'NOMAD_TOKEN';

/**
 * Builds a task's environment from the visible part of the agent's, Nomad's variables and the task's own. Replaces
 * `${…}` in the task's variables, meta and driver settings: `node.*`, `attr.*`, `meta.*`, `env.*` and variable names.
 */
export function taskEnvironment(input: TaskEnvironmentInput): TaskEnvironment {
  const { allocation, job, group, task, folders, groupAddress = '', tokens, node, host, added = {} } = input;
  const variables: Record<string, string> = {
    ...allocVariables(input),
    ...portVariables(allocation, { task: task.name, groupAddress }),
  };
  const ofNode = nodeReferences(node, job);
  const resolveWith = (env: Readonly<Record<string, string>>) => (name: string) =>
    valueOf(ofNode, name) ?? valueOf(env, name) ?? valueOf(env, name.replace(/^env\./, ''));
  const budget = new InterpolationBudget();

  for (const [key, value] of Object.entries({ ...job.meta, ...group.meta, ...task.meta })) {
    const shown = interpolateText(value, resolveWith(variables), budget);
    const name = variableName(key);
    variables[`NOMAD_META_${name.toUpperCase()}`] = shown;
    variables[`NOMAD_META_${name}`] = shown;
  }
  const known = { ...host, ...variables };
  const own = interpolate(task.env, resolveWith(known), budget) as Record<string, string>;
  const env = {
    ...known,
    ...own,
    ...added,
    ...tokens,
    NOMAD_ALLOC_DIR: folders.shared,
    NOMAD_TASK_DIR: folders.local,
    NOMAD_SECRETS_DIR: folders.secrets,
  };
  // A token in driver settings would show up in logs and process lists.
  const open = Object.entries(env).filter(([name]) => name !== TOKEN_VARIABLE && !Object.hasOwn(tokens, name));
  const config = interpolate(task.config, resolveWith(Object.fromEntries(open)), budget) as Record<string, unknown>;
  return { env, config };
}

type GroupInput = Pick<TaskEnvironmentInput, 'allocation' | 'job' | 'group' | 'node'>;

/**
 * Replaces `${…}` in a setting of a group, which has no variables of a task.
 * @param variables - more variables, such as those of ports
 */
export function interpolateForGroup(
  text: string,
  input: GroupInput,
  variables: Readonly<Record<string, string>> = {},
): string {
  const ofGroup = groupVariables(input);
  return interpolateWith(text, input, (name) => valueOf(variables, name) ?? valueOf(ofGroup, name));
}

/** Replaces `${…}` as in the driver settings of a task. @param env - the environment of the task */
export function interpolateForTask(
  text: string,
  input: Pick<GroupInput, 'node' | 'job'>,
  env: Readonly<Record<string, string>>,
): string {
  return interpolateWith(text, input, (name) => valueOf(env, name));
}

/** Characters that references may insert into one path, tag or header, of which a task can have thousands. */
const MAX_INSERTED_IN_SETTING = 32 * 1_024;

/** Hooks call this for each of many settings, so its cost must not depend on the number of variables. */
function interpolateWith(text: string, { node, job }: Pick<GroupInput, 'node' | 'job'>, variable: Resolve): string {
  const ofNode = (name: string): string | undefined => {
    if (name.startsWith('attr.')) return valueOf(node.attributes, name.slice('attr.'.length));
    if (name.startsWith('meta.')) return valueOf(node.meta, name.slice('meta.'.length));
    return name.startsWith('node.')
      ? valueOf(nodeReferences({ ...node, attributes: {}, meta: {} }, job), name)
      : undefined;
  };
  const resolve: Resolve = (name) => ofNode(name) ?? variable(name) ?? variable(name.replace(/^env\./, ''));
  return interpolateText(text, resolve, new InterpolationBudget(MAX_INSERTED_IN_SETTING));
}

function allocVariables(input: TaskEnvironmentInput): Record<string, string> {
  const { allocation, task, folders, parentCgroup = 'nomad.slice' } = input;
  const { cores, cpuShares } = allocation.allocatedResources?.tasks[task.name]?.cpu ?? {};
  const { cpu = 0, memoryMb = 0, memoryMaxMb = 0 } = task.resources ?? {};
  return {
    ...groupVariables(input),
    NOMAD_ALLOC_DIR: folders.shared,
    NOMAD_TASK_DIR: folders.local,
    NOMAD_SECRETS_DIR: folders.secrets,
    NOMAD_TASK_NAME: task.name,
    NOMAD_CPU_LIMIT: `${cores === undefined ? cpu : cpuShares}`,
    ...(cores === undefined ? {} : { NOMAD_CPU_CORES: coresText(cores) }),
    NOMAD_MEMORY_LIMIT: `${memoryMb}`,
    ...(memoryMaxMb === 0 ? {} : { NOMAD_MEMORY_MAX_LIMIT: `${memoryMaxMb}` }),
    NOMAD_PARENT_CGROUP: parentCgroup,
  };
}

function groupVariables({ allocation, job, group, node }: GroupInput): Record<string, string> {
  return {
    NOMAD_ALLOC_ID: allocation.id,
    NOMAD_SHORT_ALLOC_ID: allocation.id.slice(0, 8),
    NOMAD_ALLOC_NAME: allocation.name,
    NOMAD_ALLOC_INDEX: `${allocationIndex(allocation)}`,
    NOMAD_GROUP_NAME: group.name,
    NOMAD_JOB_ID: job.id,
    NOMAD_JOB_NAME: job.name,
    ...(job.parentId === '' ? {} : { NOMAD_JOB_PARENT_ID: job.parentId }),
    NOMAD_NAMESPACE: allocation.namespace,
    NOMAD_REGION: job.region,
    NOMAD_DC: node.datacenter,
  };
}

/** Facts about a node by the names that job files use: `attr.…`, `meta.…` and `node.…`. */
export function nodeReferences(node: NodeRegistration, { region }: Job): Readonly<Record<string, string>> {
  const references: Record<string, string> = {
    'node.unique.id': node.id,
    'node.unique.name': node.name,
    'node.datacenter': node.datacenter,
    'node.region': region,
    'node.class': node.nodeClass,
    'node.pool': node.nodePool,
  };
  for (const [name, value] of Object.entries(node.attributes)) references[`attr.${name}`] = value;
  for (const [name, value] of Object.entries(node.meta)) references[`meta.${name}`] = value;
  return references;
}

/** Looks up own properties only, so that inherited ones never count as variables. */
const valueOf = (values: Readonly<Record<string, string>>, name: string): string | undefined =>
  Object.hasOwn(values, name) ? values[name] : undefined;

/** Settings of the agent's own process. */
const isOfAgent = (name: string): boolean => name === 'NODE_OPTIONS' || /^(NOMAD|STEPPE)_/.test(name);

/**
 * Returns the part of the agent's environment that tasks may see: no secrets and no settings of the agent itself.
 * @param denied - the names of the secrets; default: every name that looks like that of a secret
 */
export function visibleHostEnvironment(
  env: Readonly<Record<string, string | undefined>>,
  denied?: ReadonlySet<string>,
): Record<string, string> {
  const isDenied = (name: string): boolean =>
    denied?.has(name) ?? (name === 'GOOGLE_APPLICATION_CREDENTIALS' || isSecretName(name));
  const visible = Object.entries(env).filter(
    (entry): entry is [string, string] => entry[1] !== undefined && !isOfAgent(entry[0]) && !isDenied(entry[0]),
  );
  return Object.fromEntries(visible);
}
