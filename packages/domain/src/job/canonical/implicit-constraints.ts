import type { Constraint } from '../constraint.js';
import type { Job } from '../job.js';
import type { Service } from '../service.js';
import type { Task } from '../task.js';
import type { TaskGroup } from '../task-group.js';

/** The CNI plugins that bridge networking requires. */
const BRIDGE_PLUGINS = ['bridge', 'firewall', 'host-local', 'loopback', 'portmap'];

const SIGNALS = 'os.signals';

/** Attributes for which a group may need another constraint in addition to its own. */
const REPEATED: ReadonlySet<string> = new Set(
  [SIGNALS, 'nomad.service_discovery', 'nomad.version', 'consul.partition'].map((name) => `\${attr.${name}}`),
);

/** Operators that no node satisfies without the attribute. */
const NEEDS_ATTRIBUTE: ReadonlySet<string> = new Set([
  '=',
  '==',
  'is',
  '<',
  '<=',
  '>',
  '>=',
  'is_set',
  'regexp',
  'semver',
  'version',
  'set_contains',
  'set_contains_all',
  'set_contains_any',
]);

/**
 * Adds the constraints that result from the features a job's groups use. If a group has its own constraint on an
 * attribute, none is added, except for the attributes listed above.
 */
export function withImplicitConstraints(job: Job): Job {
  const secrets = new Set(job.taskGroups.flatMap(({ tasks }) => tasks).flatMap((task) => secretProviders(task)));
  return { ...job, taskGroups: job.taskGroups.map((group) => withConstraints(group, [...secrets])) };
}

function withConstraints(group: TaskGroup, secrets: readonly string[]): TaskGroup {
  const constraints = [...group.constraints];
  for (const need of needsOf(group, secrets)) {
    if (!constraints.some((given) => covers(given, need))) constraints.push(need);
  }
  return { ...group, constraints, tasks: group.tasks.map(withPartition) };
}

function needsOf({ networks, services, tasks, consul }: TaskGroup, secrets: readonly string[]): readonly Constraint[] {
  const signals = [...new Set(tasks.flatMap(signalsOf))].toSorted();
  // Services with the provider `consul` need no Consul agent on their node, because Steppe registers them itself.
  const allServices = [...services, ...tasks.flatMap((task) => task.services)];
  const registered = allServices.filter(isOwnService);
  const hasVault = tasks.some(({ vault }) => vault !== undefined);
  const hasChecks = registered.some(({ checks }) => checks.length > 0);
  const hasIdentities =
    tasks.some(({ identities }) => identities.length > 0) || allServices.some(({ identity }) => identity !== undefined);
  const hasBridge = networks.some(({ mode }) => mode === 'bridge');
  return [
    ...partition(consul?.partition),
    ...when(hasVault, needed('vault.version', 'semver', '>= 0.6.1')),
    ...secrets.map((provider) => needed(`plugins.secrets.${provider}.version`, 'is_set', '')),
    ...when(signals.length > 0, needed(SIGNALS, 'set_contains', signals.join(','))),
    ...when(registered.length > 0, needed('nomad.service_discovery', '=', 'true')),
    ...when(hasChecks, needed('nomad.version', 'semver', '>= 1.4.0')),
    ...when(hasBridge, ...BRIDGE_PLUGINS.map((name) => needed(`plugins.cni.version.${name}`, 'semver', '>= 0.4.0'))),
    ...when(
      services.some(isTransparent),
      needed('plugins.cni.version.consul-cni', 'semver', '>= 1.4.2'),
      needed('nomad.version', 'semver', '>= 1.8.0-dev'),
    ),
    ...when(hasIdentities, needed('nomad.version', 'semver', '>= 1.7.0-a')),
  ];
}

function withPartition(task: Task): Task {
  const needs = partition(task.consul?.partition).filter(
    (need) => !task.constraints.some((each) => covers(each, need)),
  );
  return needs.length === 0 ? task : { ...task, constraints: [...task.constraints, ...needs] };
}

const needed = (attribute: string, operand: string, right: string): Constraint => ({
  left: `\${attr.${attribute}}`,
  operand,
  right,
});

const when = (isNeeded: boolean, ...constraints: readonly Constraint[]): readonly Constraint[] =>
  isNeeded ? constraints : [];

const partition = (name = ''): readonly Constraint[] => when(name !== '', needed('consul.partition', '=', name));

/** Whether an existing constraint makes a required one unnecessary. */
const covers = (given: Constraint, need: Constraint): boolean =>
  given.left === need.left &&
  !admitsNodesWithoutVault(given) &&
  (!REPEATED.has(need.left) || (given.operand === need.operand && given.right === need.right));

/** A node without the attribute would start the task without its token. */
const admitsNodesWithoutVault = ({ left, operand }: Constraint): boolean =>
  left === '${attr.vault.version}' && !NEEDS_ATTRIBUTE.has(operand);

const isOwnService = ({ provider }: Service): boolean => provider === 'nomad';

const isTransparent = ({ connect }: Service): boolean => connect?.sidecarService?.proxy?.transparentProxy !== undefined;

const secretProviders = ({ secrets }: Task): readonly string[] => secrets.map(({ provider }) => provider);

/** Signals that a task may receive. */
const signalsOf = ({ killSignal, templates, vault }: Task): readonly string[] => [
  ...(killSignal === '' ? [] : [killSignal]),
  ...[...templates, ...(vault === undefined ? [] : [vault])]
    .filter(({ changeMode }) => changeMode === 'signal')
    .map(({ changeSignal }) => changeSignal),
];
