import { goQuote } from '@steppe/values';
import type { Job } from './job.js';
import { cniNetworkName } from './network-mode.js';
import { DISCONNECT_STRATEGY_WIRE, UPDATE_STRATEGY_WIRE } from './policies.js';
import type { JobNetwork, Port } from './resources.js';
import type { Service } from './service.js';
import type { Task } from './task.js';
import type { TaskGroup } from './task-group.js';
import { API_AUDIENCE, DEFAULT_IDENTITY } from './task-identities.js';

/** A setting without effect, how to tell whether a block has it, and what to do instead. */
type Rule<T> = readonly [what: string, isIn: (owner: T, job: Job) => boolean, advice?: string];

/** Warnings for settings of a job that have no effect, at all or where they are used. @param job - as submitted */
export function ignoredKeys(job: Job): readonly string[] {
  const apply = <T>(rules: readonly Rule<T>[], owner: T, place: string): readonly string[] =>
    rules.filter(([, isIn]) => isIn(owner, job)).map(([what, , advice]) => ignored(what, place, advice));
  return [
    ...apply(OF_JOBS, job, 'the job'),
    ...job.taskGroups.flatMap((group) => [
      ...unknownVolumes(group),
      ...readOnlyLabels(group),
      ...apply(OF_GROUPS, group, `group ${goQuote(group.name)}`),
      ...group.tasks.flatMap((task) => apply(OF_TASKS, task, `task ${goQuote(task.name)}`)),
    ]),
  ];
}

export const ignored = (what: string, place: string, advice?: string): string =>
  `${place} has ${what}, which is ignored${advice === undefined ? '' : `; ${advice}`}`;

const unknownVolumes = ({ name: group, volumes }: TaskGroup): readonly string[] =>
  Object.entries(volumes)
    .filter(([, { type }]) => type !== 'host' && type !== 'csi')
    .map(([name, { type }]) => ignored(`volume ${goQuote(name)} of type ${goQuote(type)}`, `group ${goQuote(group)}`));

const hasAdvertise = ({ services }: { readonly services: readonly Service[] }): boolean =>
  services.some(({ checks }) => checks.some(({ advertise }) => advertise !== ''));

/** A sysbatch job runs on every feasible node, so no node is preferred. */
const PREFERENCES: readonly Rule<Partial<Pick<TaskGroup, 'affinities' | 'spreads'>>>[] = [
  ['affinity in a sysbatch job', ({ affinities = [] }, { type }) => type === 'sysbatch' && affinities.length > 0],
  ['spread in a sysbatch job', ({ spreads = [] }, { type }) => type === 'sysbatch' && spreads.length > 0],
];

const OF_JOBS: readonly Rule<Job>[] = [
  ...PREFERENCES,
  ['a multiregion strategy without regions', ({ multiregion }) => multiregion?.regions.length === 0],
  ['VaultNamespace', ({ vaultNamespace }) => vaultNamespace !== ''],
];

const IN_ANY_NETWORK: readonly Rule<JobNetwork>[] = [
  ['device of a network', ({ device }) => device !== ''],
  ['cidr of a network', ({ cidr }) => cidr !== ''],
  ['ip of a network', ({ ip }) => ip !== '', 'use host_network of its ports'],
];

const anyPort =
  (isIn: (port: Port) => boolean) =>
  ({ reservedPorts, dynamicPorts }: JobNetwork): boolean =>
    reservedPorts.some(isIn) || dynamicPorts.some(isIn);

const MOVE_NETWORK = 'use a network of the group';

/** The deprecated network of a task only gets ports on the node's main interface. */
const IN_TASK_NETWORK: readonly Rule<JobNetwork>[] = [
  ...IN_ANY_NETWORK,
  ['mbits of a network', ({ mbits }) => mbits !== 0],
  ['mode of a network', ({ mode }) => mode !== '' && mode !== 'host', MOVE_NETWORK],
  ['hostname of a network', ({ hostname }) => hostname !== '', MOVE_NETWORK],
  ['cni of a network', ({ cni }) => cni !== undefined, MOVE_NETWORK],
  ['dns of a network', ({ dns }) => dns !== undefined, MOVE_NETWORK],
  ['"to" of a port', anyPort(({ to }) => to !== 0), MOVE_NETWORK],
  ['host_network of a port', anyPort(({ hostNetwork }) => !['', 'default'].includes(hostNetwork)), MOVE_NETWORK],
  ['ignore_collision of a port', anyPort(({ ignoreCollision }) => ignoreCollision), MOVE_NETWORK],
];

const inNetworks = <T>(rules: readonly Rule<JobNetwork>[], of: (owner: T) => readonly JobNetwork[]): Rule<T>[] =>
  rules.map(([what, isIn, ...advice]) => [what, (owner, job) => of(owner).some((each) => isIn(each, job)), ...advice]);

const OF_GROUPS: readonly Rule<TaskGroup>[] = [
  ...PREFERENCES,
  ...inNetworks(IN_ANY_NETWORK, ({ networks }: TaskGroup) => networks),
  [
    'cni of a network',
    ({ networks }) => cniNetworkName(networks[0]?.mode) === undefined && networks.some(({ cni }) => cni !== undefined),
    'it needs the mode "cni/NAME"',
  ],
  [
    'mode, hostname or dns in a second network',
    ({ networks: [first, ...others] }) =>
      others.some(({ mode, hostname, dns }) => (mode && mode !== (first?.mode || 'host')) || hostname || dns),
    'set them in the first one',
  ],
  ['advertise of a check', hasAdvertise],
  ['stop_after_client_disconnect', (group) => group.stopAfterClientDisconnectMs !== undefined, 'use disconnect'],
  ['max_client_disconnect', (group) => group.maxClientDisconnectMs !== undefined, 'use disconnect'],
  ['prevent_reschedule_on_lost', (group) => group.preventRescheduleOnLost, 'use disconnect'],
  [
    'stagger of update',
    // The API returns every job with the default, so that value says nothing about the author's intent.
    ({ update }) => update !== undefined && update.staggerMs !== UPDATE_STRATEGY_WIRE.empty.staggerMs,
    'use min_healthy_time',
  ],
  [
    'canary or auto_revert with max_parallel = 0',
    ({ update }) => update?.maxParallel === 0 && (update.canary > 0 || update.autoRevert),
    'all allocations are replaced at once, without a deployment',
  ],
  [
    'reconcile of disconnect in a system or sysbatch job',
    ({ disconnect }, { type }) =>
      (type === 'system' || type === 'sysbatch') &&
      !['', undefined, DISCONNECT_STRATEGY_WIRE.empty.reconcile].includes(disconnect?.reconcile),
  ],
];

const identitiesIn = ({ identity, identities }: Task) =>
  identity === undefined ? identities : [identity, ...identities];

const OF_TASKS: readonly Rule<Task>[] = [
  ...PREFERENCES,
  ...inNetworks(IN_TASK_NETWORK, ({ resources }: Task) => resources?.networks ?? []),
  ['volume_mount without a volume', ({ volumeMounts }) => volumeMounts.some(({ volume }) => volume === '')],
  [
    'selinux_label of a volume_mount',
    ({ driver, volumeMounts }) => driver !== 'podman' && volumeMounts.some(({ selinuxLabel }) => selinuxLabel !== ''),
    'use the podman driver, or label the directory on the node',
  ],
  ['policies of vault', ({ vault }) => (vault?.policies.length ?? 0) > 0, 'use role'],
  ['disk of resources', ({ resources }) => (resources?.diskMb ?? 0) > 0, 'use ephemeral_disk of the group'],
  ['enabled of logs', ({ logConfig }) => logConfig?.enabled !== undefined, 'use disabled'],
  ['advertise of a check', hasAdvertise],
  ['kind', ({ kind }) => kind !== ''],
  ['scaling', ({ scalingPolicies }) => scalingPolicies.length > 0, 'only groups have scaling policies'],
  ['sidecar with the hook poststop', ({ lifecycle }) => lifecycle?.hook === 'poststop' && lifecycle.sidecar],
  [
    'dispatch_payload in a job that is not parameterized',
    ({ dispatchPayload }, { parameterized }) => dispatchPayload !== undefined && parameterized === undefined,
  ],
  ['service_name of an identity', (task) => identitiesIn(task).some(({ serviceName }) => serviceName !== '')],
  ['extra_claims of an identity', (task) => identitiesIn(task).some(({ extraClaims }) => extraClaims.length > 0)],
  [
    'aud of the default identity',
    ({ identity, identities }) =>
      [identity, ...identities.filter(({ name }) => name === '' || name === DEFAULT_IDENTITY)].some(
        (each) => each?.audience.some((audience) => audience !== API_AUDIENCE) === true,
      ),
    'use an identity with a name',
  ],
];

/** Relabeling changes the files of a volume, so it needs write access. */
function readOnlyLabels({ name, tasks, volumes }: TaskGroup): readonly string[] {
  const isIgnored = tasks
    .flatMap(({ volumeMounts }) => volumeMounts)
    .some(({ volume, selinuxLabel }) => selinuxLabel !== '' && volumes[volume]?.readOnly === true);
  const advice = 'set read_only in the volume_mount instead';
  return isIgnored ? [ignored('selinux_label for a read-only volume', `group ${goQuote(name)}`, advice)] : [];
}
