import { DEFAULT_ALLOWED, unresolvedInConfig } from '@steppe/agent-core/internal';
import type { AgentConfig } from '@steppe/config';
import type { Job, Task } from '@steppe/domain';
import { INHERITANCE } from './agent-defaults.js';
import type { SafeDefault } from './safe-default.js';

/** A default of nodes that can make tasks fail at their next start. */
export interface TaskDefault extends SafeDefault {
  /** In doubt it says yes, which costs the operator one line. The drivers decide what is really refused. */
  readonly concerns: (task: Task) => boolean;
  /** The attribute, and its values, by which a node of 0.6.0 shows that it lacks the rule. */
  readonly lacking: readonly [attribute: string, values: RegExp];
}

const MODES = ['network_mode', 'pid_mode', 'ipc_mode', 'uts_mode', 'userns_mode', 'userns', 'cgroupns'];
const OPTIONS = ['security_opt', 'selinux_opts', 'apparmor_profile'];
const MAX_PROCESSES = 4096;

const isClient = ({ client }: AgentConfig): boolean => client.enabled;

const isRawExec = (plugin: AgentConfig['plugin'][number]): boolean =>
  plugin.name === 'raw_exec' && [plugin.config].flat().some((block) => Object(block).enabled === true);

const textsOf = ({ config }: Task, keys: readonly string[]): readonly string[] =>
  keys.flatMap((key) => config[key]).filter((value) => typeof value === 'string');

function ofDriver(
  driver: string,
  [key, value]: readonly [string, string],
  { concerns, lacking, rule }: Pick<TaskDefault, 'rule' | 'concerns' | 'lacking'>,
): TaskDefault {
  return {
    rule,
    line: `plugin "${driver}" { config { ${key} = ${value} } }`,
    setting: `plugin.${driver}.config.${key}`,
    matters: isClient,
    concerns: (task) => task.driver === driver && concerns(task),
    lacking: [`driver.${driver}.${lacking[0]}`, lacking[1]],
  };
}

const SANDBOX = ofDriver('node', ['allowed_isolation', '["process", "thread", "sandbox"]'], {
  rule: 'The node driver runs tasks only in its sandbox, as the user nobody, and not at all if the agent is not root',
  concerns: ({ config }) => config['isolation'] !== 'sandbox',
  lacking: ['isolation', /process|thread/],
});

const ofEngine = (driver: string): readonly TaskDefault[] => [
  ofDriver(driver, ['allow_foreign_namespaces', 'true'], {
    rule: `A ${driver} task joins no Linux namespace outside its allocation`,
    concerns: (task) =>
      textsOf(task, MODES).some((mode) => /^(?:container:|ns:|pod:|\/)/.test(mode) && !mode.includes('NOMAD_ALLOC_ID')),
    lacking: ['foreign_namespaces.enabled', /1/],
  }),
  ofDriver(driver, ['allow_unconfined', 'true'], {
    rule: `A ${driver} task cannot change its seccomp, AppArmor or SELinux confinement`,
    concerns: (task) => textsOf(task, OPTIONS).some((option) => !option.startsWith('no-new-privileges')),
    lacking: ['unconfined.enabled', /1/],
  }),
  ofDriver(driver, ['pids_limit', 'NUMBER'], {
    rule: `A ${driver} task gets at most ${MAX_PROCESSES} processes`,
    concerns: ({ config }) => Number(config['pids_limit']) > MAX_PROCESSES,
    lacking: ['pids.limit', /^$/],
  }),
  ofDriver(driver, ['shared_images', '["*"]'], {
    rule: `A ${driver} task uses only images that its namespace has pulled from a registry`,
    concerns: (task) =>
      task.config['load'] !== undefined ||
      textsOf(task, ['image']).some((image) => /^(?:localhost\/|(?:oci|docker)-archive:)/.test(image)),
    lacking: ['images.shared', /1/],
  }),
];

/** Whether a download has no credentials of its own, by a protocol that nearly always needs some. */
const needsLogin = ({ source, options }: Task['artifacts'][number]): boolean =>
  /^(?:git::)?(?:ssh:|\w+@)|^s3:/.test(source) &&
  !['sshkey', 'aws_access_key_id'].some((key) => key in options || source.includes(`${key}=`));

/** Whether the driver settings refer to a name in capitals that only the agent's environment can have. */
function inheritsVariable({ config, env, templates }: Task): boolean {
  const isOfAgent = (name: string): boolean =>
    /^(?!NOMAD_|VAULT_)[A-Z][A-Z\d_]*$/.test(name) && !(name in env) && !DEFAULT_ALLOWED.has(name);
  const reference = unresolvedInConfig(config, (name) => (isOfAgent(name) ? undefined : ''));
  return reference !== undefined && !templates.some((each) => each.env);
}

export const TASK_DEFAULTS: readonly TaskDefault[] = [
  { ...SANDBOX, matters: (config) => isClient(config) && !config.plugin.some(isRawExec) },
  { ...INHERITANCE, concerns: inheritsVariable, lacking: ['nomad.env_allowlist', /false/] },
  ...['docker', 'podman'].flatMap(ofEngine),
  {
    rule: "Downloads get none of the agent's SSH keys, AWS keys, git credentials and default login of .netrc",
    line: 'client { artifact { credential_hosts = ["HOST"] } }',
    setting: 'client.artifact.credential_hosts',
    matters: isClient,
    concerns: ({ artifacts }) => artifacts.some(needsLogin),
    lacking: ['artifact.credentials.restricted', /false/],
  },
  {
    rule: 'Jobs pass a secret program only the variables that it declares',
    line: 'client { options { "secret_programs.env.allowlist" = "NAME" } }',
    setting: 'client.options.secret_programs.env.allowlist',
    matters: isClient,
    concerns: ({ secrets }) => secrets.some(({ env }) => Object.keys(env).length > 0),
    lacking: ['secret_programs.unrestricted', /true/],
  },
];

export const concernsJob = ({ concerns }: TaskDefault, { taskGroups }: Job): boolean =>
  taskGroups.some(({ tasks }) => tasks.some(concerns));
