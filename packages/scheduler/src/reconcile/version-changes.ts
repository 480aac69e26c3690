import type { Allocation, Job, Port, Task, TaskGroup } from '@steppe/domain';
import { identitiesOf, isClientTerminal, type JobNetwork } from '@steppe/domain/internal';
import { isObject } from '@steppe/values/internal';
import { rollingUpdate } from '../deployments/group-progress.js';
import { isHalted } from '../deployments/job-deployments.js';
import type { GroupInput } from './reconciliation.js';
import { sortedByIndex } from './surplus.js';

/** Allocations that must be updated to the current version of their job. */
export interface VersionChanges {
  readonly inPlace: readonly Allocation[];
  /** Allocations whose tasks would start with different settings. */
  readonly destructive: readonly Allocation[];
  /** How many of those are replaced only because they have failed. That needs no canaries. */
  readonly retries: number;
  /** How many could be updated in place, but wait because the deployment is paused or has failed. */
  readonly frozen: number;
}

/** Compares the versions of allocations with the current one. */
export function versionChanges(
  kept: readonly Allocation[],
  { job, group, jobOf, canStay, deployments }: Pick<GroupInput, 'job' | 'group' | 'jobOf' | 'canStay' | 'deployments'>,
): VersionChanges {
  const inPlace: Allocation[] = [];
  const destructive: Allocation[] = [];
  const compared = new Map<number, boolean>();
  const isDifferent = (allocation: Allocation): boolean => {
    const { jobModifyIndex } = allocation;
    const known = compared.get(jobModifyIndex);
    if (known !== undefined) return known;
    const from = jobOf(allocation);
    const differs = from === undefined || needsReplacement(from, job, group.name);
    compared.set(jobModifyIndex, differs);
    return differs;
  };
  let retries = 0;
  for (const allocation of kept) {
    if (allocation.jobModifyIndex === job.jobModifyIndex || allocation.clientStatus === 'unknown') continue;
    if (isDifferent(allocation)) destructive.push(allocation);
    else if (!isClientTerminal(allocation)) (canStay(allocation, group) ? inPlace : destructive).push(allocation);
    else {
      // Differs from Nomad: any new version replaces failed allocations, whatever their reschedule policy says.
      destructive.push(allocation);
      retries += 1;
    }
  }
  const isFrozen = isHalted(deployments.current) && rollingUpdate(job, group) !== undefined;
  return { inPlace: isFrozen ? [] : inPlace, destructive, retries, frozen: isFrozen ? inPlace.length : 0 };
}

/**
 * Turns an in-place update into a destructive one if a promoted canary has the same name, which happens when the old
 * version was replaced again next to it. The new allocations get other names.
 * @param kept - all allocations of the group that keep their slot
 */
export function withOwnNames(changes: VersionChanges, kept: readonly Allocation[]): VersionChanges {
  const { inPlace, destructive } = changes;
  if (inPlace.length === 0) return changes;
  const changing = new Set([...inPlace, ...destructive]);
  const names = new Set(kept.filter((each) => !changing.has(each)).map(({ name }) => name));
  const duplicates = inPlace.filter(({ name }) => {
    const isTaken = names.has(name);
    names.add(name);
    return isTaken;
  });
  if (duplicates.length === 0) return changes;
  const renamed = new Set(duplicates);
  return {
    ...changes,
    inPlace: inPlace.filter((each) => !renamed.has(each)),
    destructive: sortedByIndex([...destructive, ...duplicates]),
  };
}

/**
 * Whether the update between two job versions is destructive, because the tasks would start with different settings.
 */
function needsReplacement(from: Job, to: Job, groupName: string): boolean {
  const [before, after] = [from, to].map((job) => job.taskGroups.find(({ name }) => name === groupName));
  if (before === undefined || after === undefined) return true;
  return startedWith(from, before) !== startedWith(to, after);
}

function startedWith(job: Job, group: TaskGroup): string {
  return shown({
    disk: group.ephemeralDisk,
    volumes: group.volumes,
    consul: group.consul,
    networks: group.networks.map(askedFor),
    tasks: group.tasks.map((task) => taskStartedWith(job, group, task)).toSorted((a, b) => (a.name < b.name ? -1 : 1)),
  });
}

/** Compares the requested ports, not the assigned ones. Empty values equal their explicit defaults. */
const askedFor = (network: JobNetwork) => ({
  ...network,
  mode: network.mode || 'host',
  reservedPorts: network.reservedPorts.map(withHostNetwork),
  dynamicPorts: network.dynamicPorts.map((port) => ({ ...withHostNetwork(port), value: 0 })),
});

const withHostNetwork = (port: Port): Port => ({ ...port, hostNetwork: port.hostNetwork || 'default' });

function taskStartedWith(job: Job, group: TaskGroup, task: Task) {
  const { name, driver, user, config, env, resources, logConfig } = task;
  const { artifacts, templates, vault, consul, secrets, volumeMounts } = task;
  const meta = { ...job.meta, ...group.meta, ...task.meta };
  const logs = logConfig?.disabled !== true;
  const files = { artifacts, templates, secrets, volumeMounts };
  return {
    name,
    driver,
    user,
    config,
    env,
    resources,
    identities: identitiesOf(task),
    files,
    vault,
    consul,
    meta,
    logs,
    csiPlugin: task.csiPlugin,
  };
}

/** Serializes with sorted keys, so that equal values give equal strings. */
const shown = (value: unknown): string =>
  JSON.stringify(value, (_key, part: unknown) =>
    isObject(part) ? Object.fromEntries(Object.entries(part).toSorted(([a], [b]) => (a < b ? -1 : 1))) : part,
  );
