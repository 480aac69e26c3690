import { DEFAULT_ALLOWED, offersUnconfinedTasks, unresolvedInConfig } from '@steppe/agent-core/internal';
import type { AgentConfig } from '@steppe/config';
import type { Job, Task } from '@steppe/domain';
import { basename } from 'node:path/posix';
import { INHERITANCE } from './agent-defaults.js';
import { describeDefault, type SafeDefault } from './safe-default.js';

/** A default of nodes that can make tasks fail at their next start. */
export interface TaskDefault extends SafeDefault {
  /**
   * Whether the rule may affect a task. The test errs towards yes, which costs the operator only one line of
   * configuration. The drivers decide what is really refused.
   */
  readonly concerns: (task: Task) => boolean;
  /** What the concerned tasks rely on, as sentences without the last full stop. */
  readonly describeTasks?: (tasks: readonly Task[]) => string;
  /** The node attribute, and the values of it, that show that a node of 0.6.0 does not enforce the rule. */
  readonly unenforcedIf: readonly [attribute: string, values: RegExp];
}

const MODES = ['network_mode', 'pid_mode', 'ipc_mode', 'uts_mode', 'userns_mode', 'userns', 'cgroupns'];
const OPTIONS = ['security_opt', 'selinux_opts', 'apparmor_profile'];
const MAX_PROCESSES = 4096;

const isClient = ({ client }: AgentConfig): boolean => client.enabled;

const textsOf = ({ config }: Task, keys: readonly string[]): readonly string[] =>
  keys.flatMap((key) => config[key]).filter((value) => typeof value === 'string');

function driverDefault(
  driver: string,
  [key, value]: readonly [string, string],
  { concerns, unenforcedIf, rule }: Pick<TaskDefault, 'rule' | 'concerns' | 'unenforcedIf'>,
): TaskDefault {
  return {
    rule,
    line: `plugin "${driver}" { config { ${key} = ${value} } }`,
    setting: `plugin.${driver}.config.${key}`,
    matters: isClient,
    concerns: (task) => task.driver === driver && concerns(task),
    unenforcedIf: [`driver.${driver}.${unenforcedIf[0]}`, unenforcedIf[1]],
  };
}

const SANDBOX = driverDefault('node', ['allowed_isolation', '["process", "thread", "sandbox"]'], {
  rule: 'The node driver runs tasks only in its sandbox, as the user nobody, and not at all if the agent is not root',
  concerns: ({ config }) => config['isolation'] !== 'sandbox',
  unenforcedIf: ['isolation', /process|thread/],
});

const containerDefaults = (driver: string): readonly TaskDefault[] => [
  driverDefault(driver, ['allow_foreign_namespaces', 'true'], {
    rule: `A ${driver} task joins no Linux namespace outside its allocation`,
    concerns: (task) =>
      textsOf(task, MODES).some((mode) => /^(?:container:|ns:|pod:|\/)/.test(mode) && !mode.includes('NOMAD_ALLOC_ID')),
    unenforcedIf: ['foreign_namespaces.enabled', /1/],
  }),
  driverDefault(driver, ['allow_unconfined', 'true'], {
    rule: `A ${driver} task cannot change its seccomp, AppArmor or SELinux confinement`,
    concerns: (task) => textsOf(task, OPTIONS).some((option) => !option.startsWith('no-new-privileges')),
    unenforcedIf: ['unconfined.enabled', /1/],
  }),
  driverDefault(driver, ['pids_limit', 'NUMBER'], {
    rule: `A ${driver} task gets at most ${MAX_PROCESSES} processes`,
    concerns: ({ config }) => Number(config['pids_limit']) > MAX_PROCESSES,
    unenforcedIf: ['pids.limit', /^$/],
  }),
  driverDefault(driver, ['shared_images', '["*"]'], {
    rule: `A ${driver} task uses only images that its namespace has pulled from a registry`,
    concerns: (task) =>
      task.config['load'] !== undefined ||
      textsOf(task, ['image']).some((image) => /^(?:localhost\/|(?:oci|docker)-archive:)/.test(image)),
    unenforcedIf: ['images.shared', /1/],
  }),
];

/** Whether an artifact uses a protocol that nearly always needs credentials, and has none of its own. */
const needsLogin = ({ source, options }: Task['artifacts'][number]): boolean =>
  /^(?:git::)?(?:ssh:|\w+@)|^s3:/.test(source) &&
  !['sshkey', 'aws_access_key_id'].some((key) => key in options || source.includes(`${key}=`));

const MAX_NAMES = 20;
const SET_BY_SHELLS = /^(?:BASH\w*|E?UID|HOSTNAME|IFS|LINENO|(?:OLD)?PWD|PPID|RANDOM|SECONDS)$/;

/** The upper-case variables in the driver's settings, or in a script that they contain or name, that can only come from the agent's environment. */
function inheritedVariables({ driver, config, env, templates }: Task): readonly string[] {
  if (templates.some((each) => each.env)) return [];
  const isAgentVariable = (name: string): boolean =>
    /^(?!NOMAD_|VAULT_)[A-Z][A-Z\d_]*$/.test(name) && !(name in env) && !DEFAULT_ALLOWED.has(name);
  const reference = unresolvedInConfig(config, (name) => (isAgentVariable(name) ? undefined : ''));
  const settings = JSON.stringify(config);
  const rendered = templates.filter(({ destination }) => settings.includes(basename(destination)));
  // Containers have never inherited variables.
  const script =
    driver === 'docker' || driver === 'podman' ? '' : settings + JSON.stringify(rendered.map(({ data }) => data));
  // In JSON, the escape of a line break or a tab would become a part of the next name.
  const spaced = script.replaceAll('\\n', ' ').replaceAll('\\t', ' ');
  const assigned = new Set(spaced.match(/\b\w+(?==)/g));
  const inScript = [...script.matchAll(/\$\{?(\w+)/g)]
    .map(([, name = '']) => name)
    .filter((name) => isAgentVariable(name) && !SET_BY_SHELLS.test(name) && !assigned.has(name));
  return [...(reference?.match(/\b\w+/g)?.slice(0, 1) ?? []), ...inScript];
}

/** The names are not put into the line, because a job could otherwise ask for one of the agent's secrets. */
function describeInherited(tasks: readonly Task[]): string {
  const names = [...new Set(tasks.flatMap(inheritedVariables))].toSorted();
  const shown = names.slice(0, MAX_NAMES).join(', ') + (names.length > MAX_NAMES ? ' and more' : '');
  return `They read ${shown}. In the following line, replace NAME with those that every task may have`;
}

export const TASK_DEFAULTS: readonly TaskDefault[] = [
  { ...SANDBOX, matters: (config) => isClient(config) && !offersUnconfinedTasks(config) },
  {
    ...INHERITANCE,
    concerns: (task) => inheritedVariables(task).length > 0,
    describeTasks: describeInherited,
    unenforcedIf: ['nomad.env_allowlist', /false/],
  },
  ...['docker', 'podman'].flatMap(containerDefaults),
  {
    rule: "Downloads get none of the agent's SSH keys, AWS keys, git credentials and default login of .netrc",
    line: 'client { artifact { credential_hosts = ["HOST"] } }',
    setting: 'client.artifact.credential_hosts',
    matters: isClient,
    concerns: ({ artifacts }) => artifacts.some(needsLogin),
    unenforcedIf: ['artifact.credentials.restricted', /false/],
  },
  {
    rule: 'Jobs pass a secret program only the variables that it declares',
    line: 'client { options { "secret_programs.env.allowlist" = "NAME" } }',
    setting: 'client.options.secret_programs.env.allowlist',
    matters: isClient,
    concerns: ({ secrets }) => secrets.some(({ env }) => Object.keys(env).length > 0),
    unenforcedIf: ['secret_programs.unrestricted', /true/],
  },
];

export const concernsJob = ({ concerns }: TaskDefault, { taskGroups }: Job): boolean =>
  taskGroups.some(({ tasks }) => tasks.some(concerns));

/** Says which of these jobs may fail under a rule, and why. `undefined` if it concerns none. */
export function describeFailingJobs(rule: TaskDefault, jobs: readonly Job[]): string | undefined {
  const concerned = jobs.filter((job) => concernsJob(rule, job));
  if (concerned.length === 0) return undefined;
  const names = [...new Set(concerned.map(({ namespace, id }) => `${namespace}/${id}`))].toSorted();
  const tasks = concerned.flatMap(({ taskGroups }) => taskGroups.flatMap((group) => group.tasks.filter(rule.concerns)));
  const when = tasks.some(({ driver }) => driver === 'node') ? ', which for a thread is the upgrade itself' : '';
  const why = rule.describeTasks === undefined ? '' : `${rule.describeTasks(tasks)}. `;
  return `Tasks of ${names.join(', ')} can fail at their next start${when}. ${why}${describeDefault(rule)}`;
}
