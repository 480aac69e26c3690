import type { Job, JobNetwork, Port, Task, TaskGroup } from '@steppe/domain';
import { identitiesOf } from '@steppe/domain';
import { isObject } from '@steppe/values/internal';

/**
 * Whether the update between two job versions is destructive, because the tasks would start with different settings.
 */
export function needsReplacement(from: Job, to: Job, groupName: string): boolean {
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
  };
}

/** Serializes with sorted keys, so that equal values give equal strings. */
const shown = (value: unknown): string =>
  JSON.stringify(value, (_key, part: unknown) =>
    isObject(part) ? Object.fromEntries(Object.entries(part).toSorted(([a], [b]) => (a < b ? -1 : 1))) : part,
  );
