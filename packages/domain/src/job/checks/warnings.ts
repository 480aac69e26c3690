import { goQuote } from '@steppe/values';
import { hasStickyDisk, hasStickyVolume } from '../../allocation/handover.js';
import type { TaskIdentity } from '../identity.js';
import type { Job } from '../job.js';
import type { Service } from '../service.js';
import type { Task } from '../task.js';
import type { TaskGroup } from '../task-group.js';
import { updateOrderWarnings } from '../update-order.js';
import { VAULT_IDENTITY } from './integrations.js';
import { abridged, partProblems } from './problem-text.js';

export interface JobWarningOptions {
  /** Whether memory oversubscription is enabled. */
  readonly memoryOversubscription: boolean;
}

/** Warnings about a canonical job, in Nomad's wording. */
export const jobWarnings = (job: Job, options: JobWarningOptions): readonly string[] => [
  ...job.taskGroups.flatMap((group) =>
    partProblems(`Group ${goQuote(group.name)} has warnings: `, groupWarnings(group)),
  ),
  ...job.taskGroups.flatMap(shutdownWarnings),
  ...promotionWarnings(job),
  ...updateOrderWarnings(job),
  ...(job.type === 'service' ? job.taskGroups.flatMap(canaryDataWarnings) : []),
  ...((job.periodic?.spec ?? '') === ''
    ? []
    : ['cron is deprecated and may be removed in a future release. Use crons instead']),
  ...job.taskGroups.flatMap(vaultWarnings),
  ...job.taskGroups.flatMap((group) => oversubscriptionWarnings(group, options)),
];

/** Combines several warnings into one message, in Nomad's format; empty if there are none. */
export function warningText(warnings: readonly string[]): string {
  if (warnings.length === 0) return '';
  const count = warnings.length === 1 ? '1 warning' : `${warnings.length} warnings`;
  return `${count}:\n\n${abridged(warnings)
    .map((warning) => `* ${warning.trimEnd()}`)
    .join('\n')}`;
}

/** A canary runs beside the allocation that has the data. */
function canaryDataWarnings(group: TaskGroup): readonly string[] {
  if ((group.update?.canary ?? 0) === 0) return [];
  const name = goQuote(group.name);
  if (hasStickyVolume(group)) {
    return [
      `group ${name} has a sticky volume, which a canary cannot share: it is updated without canaries, and does not wait for promotion`,
    ];
  }
  return hasStickyDisk(group)
    ? [
        `group ${name} has a sticky ephemeral_disk, but canaries start with an empty one, and their promotion stops the allocations that have the data`,
      ]
    : [];
}

/** A task should be deregistered before it is signalled to stop. */
function shutdownWarnings(group: TaskGroup): readonly string[] {
  const { name, services, tasks, shutdownDelayMs } = group;
  const named = new Set(services.map(({ taskName }) => taskName));
  const hurried = tasks.filter((task) => task.shutdownDelayMs === 0);
  const isAllInHurry = shutdownDelayMs === 0 && hurried.length === tasks.length && !hasProxyToCome(group);
  return [
    ...hurried.flatMap((task) => [
      ...(named.has(task.name)
        ? [
            `group ${goQuote(name)} references task ${goQuote(task.name)} in a service definition, but the task has no shutdown_delay set`,
          ]
        : []),
      ...(task.services.length > 0
        ? [`task ${goQuote(task.name)} in group ${goQuote(name)} defines services, but has no shutdown_delay set`]
        : []),
    ]),
    ...(named.has('') && isAllInHurry
      ? [`group ${goQuote(name)} defines services, but neither the group nor any of its tasks have shutdown_delay set`]
      : []),
  ];
}

/** Whether a service gets a sidecar proxy task, which stops after the others. */
function hasProxyToCome({ services, networks, tasks }: TaskGroup): boolean {
  const kinds = new Set(tasks.map(({ kind }) => kind));
  const needsProxy = ({ name, connect }: Service): boolean =>
    (connect?.sidecarService !== undefined || connect?.gateway !== undefined) && !kinds.has(`connect-proxy:${name}`);
  return networks.length > 0 && services.some(needsProxy);
}

/** Only tasks that use Vault need an identity for it. */
const vaultWarnings = ({ tasks }: TaskGroup): readonly string[] =>
  tasks
    .filter(({ vault }) => vault === undefined)
    .flatMap((task) =>
      task.identities
        .filter(({ name }) => name.startsWith(VAULT_IDENTITY))
        .map(({ name }) => `Task ${task.name} has an identity called ${name} but no vault block`),
    );

const oversubscriptionWarnings = ({ name, tasks }: TaskGroup, options: JobWarningOptions): readonly string[] =>
  tasks
    .filter(({ resources }) => !options.memoryOversubscription && (resources?.memoryMaxMb ?? 0) !== 0)
    .map(
      (task) =>
        `Memory oversubscription is not enabled; Task ${goQuote(`${name}.${task.name}`)} memory_max value will be ignored. Update the Scheduler Configuration to allow oversubscription.`,
    );

function promotionWarnings({ taskGroups }: Job): readonly string[] {
  const updates = taskGroups.flatMap(({ update }) => (update === undefined || update.canary === 0 ? [] : [update]));
  const isMixed = updates.some(({ autoPromote }) => autoPromote) && !updates.every(({ autoPromote }) => autoPromote);
  return isMixed ? ['auto_promote must be true for all groups to enable automatic promotion'] : [];
}

function groupWarnings({ count = 1, update, networks, services, tasks }: TaskGroup): readonly string[] {
  return [
    ...(update !== undefined && count > 1 && update.maxParallel > count
      ? [
          `Update max parallel count is greater than task group count (${update.maxParallel} > ${count}). A destructive change would result in the simultaneous replacement of all allocations.`,
        ]
      : []),
    ...(networks.some(({ mbits }) => mbits > 0)
      ? ['mbits has been deprecated as of Nomad 0.12.0. Please remove mbits from the network block']
      : []),
    ...services.flatMap(serviceWarnings),
    ...tasks.flatMap((task) => partProblems(`Task ${goQuote(task.name)} has warnings: `, taskWarnings(task))),
  ];
}

function taskWarnings({ resources, templates, services, identities }: Task): readonly string[] {
  return [
    ...((resources?.iops ?? 0) !== 0
      ? ['IOPS has been deprecated as of Nomad 0.9.0. Please remove IOPS from resource block.']
      : []),
    ...((resources?.networks.length ?? 0) > 0
      ? [
          'task network resources have been deprecated as of Nomad 0.12.0. Please configure networking via group network block.',
        ]
      : []),
    ...templates.flatMap(({ vaultGraceMs }, index) =>
      vaultGraceMs > 0
        ? [
            `Template[${index}] VaultGrace has been deprecated as of Nomad 0.11 and ignored since Vault 0.5. Please remove VaultGrace / vault_grace from template block.`,
          ]
        : [],
    ),
    ...services.flatMap(serviceWarnings),
    ...identities.flatMap((identity) =>
      partProblems(
        '',
        identityWarnings(identity).map((warning) => `Identity[${identity.name}] ${warning}`),
      ),
    ),
  ];
}

const serviceWarnings = ({ name, identity }: Service): readonly string[] =>
  identity === undefined ? [] : identityWarnings(identity).map((warning) => `Service ${goQuote(name)}: ${warning}`);

function identityWarnings({ audience, ttlMs, env, changeMode }: TaskIdentity): readonly string[] {
  const warnings: string[] = [];
  if (audience.length === 0) warnings.push('identities without an audience are insecure');
  if (audience.length > 1) {
    warnings.push('while multiple audiences is allowed, it is more secure to use 1 audience per identity');
  }
  if (ttlMs === 0) warnings.push('identities without an expiration are insecure');
  if (env && changeMode !== 'restart') {
    warnings.push('using env=true without change_mode="restart" may result in task not getting updated identity');
  }
  return warnings;
}
