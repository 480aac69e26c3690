import type { EffectiveSettings, SettingRow } from './setting-row.js';

const SERVICES = 'test/src/settings/service-effects.system.test.ts';
const CONSUL = 'test/src/settings/consul-effects.system.test.ts';
const TEMPLATES = 'test/src/settings/template-effects.integration.test.ts';
const CONTAINERS = 'test/src/e2e/containers.system.test.ts';

/** Keys of the services of groups and of tasks. The tests run each case in both places. */
const ofServices = (...keys: readonly string[]): readonly string[] =>
  ['job.group.service', 'job.group.task.service'].flatMap((block) => keys.map((key) => `${block}.${key}`));
const ofChecks = (...keys: readonly string[]): readonly string[] => ofServices(...keys.map((key) => `check.${key}`));
const ofTemplates = (...keys: readonly string[]): readonly string[] =>
  keys.map((key) => `job.group.task.template.${key}`);

const observed = (file: string, name: string, keys: readonly string[]): EffectiveSettings => ({
  keys,
  effect: { file, name },
});

const RESTART = ['check_restart.limit', 'check_restart.grace', 'check_restart.ignore_warnings'];

/** The keys below `service` and `template`, except those of `connect`. */
export const SERVICE_KEYS: readonly SettingRow[] = [
  observed(
    SERVICES,
    'a service is registered with its name, address, port, tags and meta',
    ofServices('name', 'address', 'port', 'tags', 'meta'),
  ),
  observed(
    SERVICES,
    'a canary is registered with canary_tags and canary_meta until it is promoted',
    ofServices('canary_tags', 'canary_meta'),
  ),
  observed(SERVICES, 'network checks send the request that the job describes', [
    ...ofChecks('name', 'type', 'port', 'address_mode', 'interval', 'timeout'),
    ...ofChecks('protocol', 'path', 'method', 'header', 'body'),
    ...ofChecks('tls_server_name', 'tls_skip_verify', 'grpc_service', 'grpc_use_tls'),
  ]),
  observed(SERVICES, 'a script runs in the task that its check or service names, with the variables of that task', [
    ...ofChecks('command', 'args', 'task'),
    'job.group.service.task',
  ]),
  observed(
    SERVICES,
    'the status of a service follows initial_status and the thresholds of its check',
    ofChecks('initial_status', 'success_before_passing', 'failures_before_warning', 'failures_before_critical'),
  ),
  observed(
    SERVICES,
    'on_update decides which results of a check a deployment accepts',
    ofServices('on_update', 'check.on_update'),
  ),
  observed(SERVICES, 'check_restart restarts a task after its limit and grace, unless it ignores the warning', [
    ...ofServices(...RESTART),
    ...ofChecks(...RESTART),
  ]),
  observed(
    CONSUL,
    'Consul gets the settings of a service and of its checks',
    ofServices('kind', 'enable_tag_override', 'tagged_addresses', 'weights.passing', 'weights.warning'),
  ),
  observed(CONSUL, 'provider chooses the registry, also in an update in place', ofServices('provider')),
  observed(CONTAINERS, 'services and checks find a container in every address mode', ofServices('address_mode')),
  observed(
    TEMPLATES,
    'a template is written with its content, delimiters, mode and owner, or read as variables',
    ofTemplates('data', 'source', 'destination', 'left_delimiter', 'right_delimiter', 'perms', 'uid', 'gid', 'env'),
  ),
  observed(
    TEMPLATES,
    'error_on_missing_key fails the task where the template would print no value',
    ofTemplates('error_on_missing_key'),
  ),
  observed(
    TEMPLATES,
    'change_mode, change_signal, splay, once and wait decide what follows a change of data',
    ofTemplates('change_mode', 'change_signal', 'splay', 'once', 'wait.min', 'wait.max'),
  ),
  observed(
    TEMPLATES,
    'change_script runs its command, also after the first render, and can time out and fail the task',
    ofTemplates(
      ...['command', 'args', 'timeout', 'fail_on_error', 'run_on_first_render'].map((key) => `change_script.${key}`),
    ),
  ),
  { keys: ofServices('identity.*'), outcome: 'ignored', note: 'Nodes register services with their own Consul token.' },
  { keys: ofServices('Namespace'), outcome: 'ignored', note: 'Servers set it.' },
  { keys: ofServices('cluster'), outcome: 'refused', note: 'There is only the Consul cluster `default`.' },
  {
    keys: ['job.group.task.service.task'],
    outcome: 'refused',
    note: 'The service of a task cannot name another task.',
  },
  { keys: ['job.group.service.check.expose'], outcome: 'ignored', note: 'There is no service mesh.' },
  { keys: ['job.group.task.service.check.expose'], outcome: 'refused', note: 'Only checks of a group can have it.' },
  { keys: ofChecks('notes'), outcome: 'ignored', note: 'Only the job shows them.' },
  { keys: ofChecks('advertise'), outcome: 'ignored', note: 'Use `address_mode` or the `address` of the service.' },
  { keys: ofTemplates('vault_grace'), outcome: 'ignored', note: 'It has no effect in Nomad either.' },
];
