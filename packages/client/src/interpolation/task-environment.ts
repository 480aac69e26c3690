import type { Task } from '@steppe/domain';
import { coresText } from '@steppe/values/internal';
import type { TaskFolders } from '../alloc-fs/alloc-dirs.js';
import type { Variables } from '../hooks/allocation-hook.js';
import { allocVariables, metaVariables, type GroupInput } from './alloc-variables.js';
import {
  interpolateConfig,
  InterpolationBudget,
  interpolateText,
  unresolvedInConfig,
  unresolvedInText,
} from './references.js';
import { scopeOf } from './scope.js';
import { processVariables } from './variable-names.js';

export interface TaskEnvironmentInput extends GroupInput {
  readonly task: Task;
  /** As the task sees them. */
  readonly directories: Pick<TaskFolders, 'shared' | 'local' | 'secrets'>;
  /** Signed identity tokens that the task wants in its environment, by variable name. */
  readonly tokens: Readonly<Record<string, string>>;
  /** Part of the agent's environment that tasks may see. */
  readonly host: Readonly<Record<string, string>>;
  /** Variables that replace those of the job, such as the ones from templates; default: none. */
  readonly added?: Readonly<Record<string, string>>;
  /** Values that only `env` and the driver settings can refer to, such as secrets; default: none. */
  readonly references?: Variables;
  /** Whether the task will start with this environment, so that an unresolved reference is an error; default false. */
  readonly isFinal?: boolean;
}

export interface TaskEnvironment {
  readonly env: Readonly<Record<string, string>>;
  /** Driver settings with references replaced. */
  readonly config: Readonly<Record<string, unknown>>;
}

/** Variable that holds the token of the default identity. */
export const TOKEN_VARIABLE = 'NOMAD_TOKEN';

/**
 * Builds a task's environment in stages, each of which can refer to the node and to the stages before it: Nomad's
 * variables and the tokens, `meta`, the task's `env` (which also sees the agent's variables), and the driver settings
 * (which also see the variables of templates).
 * @throws an `Error` that names a reference without a value, if the environment is final
 */
export function taskEnvironment(input: TaskEnvironmentInput): TaskEnvironment {
  const { job, group, task, directories, tokens, host, added = {}, references } = input;
  const budget = new InterpolationBudget();
  const builtIn = { ...allocVariables(input, task.name), ...taskVariables(input) };
  const optional = Object.fromEntries(job.parameterized?.metaOptional.map((key) => [key, '']) ?? []);
  const written = {
    ...builtIn,
    ...metaVariables({ ...optional, ...job.meta, ...group.meta, ...task.meta }, input, {
      builtIn: { ...builtIn, ...tokens },
      budget,
    }),
  };
  const known = { ...host, ...processVariables(written) };
  // Labels such as `a-b` and `a_b` share a name in the process, but not in references.
  const scope = scopeOf(input, { ...known, ...written, ...tokens, ...references });
  const own = Object.entries(task.env).map(([name, value]) => [name, interpolateText(value, scope, budget)] as const);
  const env = { ...known, ...Object.fromEntries(own), ...added, ...tokens, ...directoryVariables(directories) };
  // A token in driver settings would show up in logs and process lists.
  const open = Object.entries(env).filter(([name]) => name !== TOKEN_VARIABLE && !Object.hasOwn(tokens, name));
  const configScope = scopeOf(input, { ...Object.fromEntries(open), ...references });
  const config = interpolateConfig(task.config, configScope, budget);
  if (input.isFinal === true) {
    for (const [name, text] of Object.entries(task.env))
      if (!Object.hasOwn(added, name)) refuseReference(unresolvedInText(text, scope), `env ${name}`);
    for (const [key, text] of Object.entries({ ...job.meta, ...group.meta, ...task.meta }))
      refuseReference(
        unresolvedInText(text, () => undefined),
        `meta ${key}, which gets no secrets,`,
      );
    refuseReference(unresolvedInConfig(task.config, configScope), 'config');
  }
  return { env, config: config as TaskEnvironment['config'] };
}

function refuseReference(reference: string | undefined, place: string): void {
  if (reference === undefined) return;
  const literal = place === 'config' ? `write $$${reference} in the job file` : 'set it in a template with env = true';
  throw new Error(`${reference} in ${place} has no value. Define it; or, if that text itself is meant, ${literal}`);
}

function taskVariables({ allocation, task, directories, tokens }: TaskEnvironmentInput): Variables {
  const { cores, cpuShares } = allocation.allocatedResources?.tasks[task.name]?.cpu ?? {};
  const { cpu = 0, memoryMb = 0, memoryMaxMb = 0 } = task.resources ?? {};
  return {
    ...directoryVariables(directories),
    NOMAD_TASK_NAME: task.name,
    NOMAD_CPU_LIMIT: `${cores === undefined ? cpu : cpuShares}`,
    ...(cores === undefined ? {} : { NOMAD_CPU_CORES: coresText(cores) }),
    NOMAD_MEMORY_LIMIT: `${memoryMb}`,
    ...(memoryMaxMb === 0 ? {} : { NOMAD_MEMORY_MAX_LIMIT: `${memoryMaxMb}` }),
    // The socket is of no use without a token.
    ...(Object.hasOwn(tokens, TOKEN_VARIABLE) ? { NOMAD_UNIX_ADDR: `unix://${directories.secrets}/api.sock` } : {}),
  };
}

const directoryVariables = ({ shared, local, secrets }: TaskEnvironmentInput['directories']): Variables => ({
  NOMAD_ALLOC_DIR: shared,
  NOMAD_TASK_DIR: local,
  NOMAD_SECRETS_DIR: secrets,
});
