import { IDENTITY_WIRE, type TaskIdentity } from '../identity.js';
import type { Job } from '../job.js';
import type { Task } from '../task.js';
import type { TaskGroup } from '../task-group.js';
import { API_AUDIENCE, DEFAULT_IDENTITY } from '../task-identities.js';
import { canonicalNetwork } from './canonical-network.js';
import { canonicalService } from './canonical-service.js';

/** Canonicalizes a task. @param job - with its defaults filled in */
export function canonicalTask(task: Task, group: TaskGroup, job: Job): Task {
  const names = { job: job.name, group: group.name, task: task.name };
  const target = { Namespace: job.namespace, Job: job.id, Group: group.name, Task: task.name };
  return {
    ...task,
    ...canonicalIdentities(task),
    killSignal: task.killSignal.toUpperCase(),
    services: task.services.map((service) => canonicalService(service, names, job.namespace)),
    vault: task.vault && { ...task.vault, policies: [] },
    resources: task.resources && {
      ...task.resources,
      diskMb: 0,
      networks: task.resources.networks.map(canonicalNetwork),
    },
    logConfig: task.logConfig && { ...task.logConfig, enabled: undefined },
    volumeMounts: task.volumeMounts.filter(({ volume }) => volume !== ''),
    scalingPolicies: task.scalingPolicies.map((policy) => ({ ...policy, target })),
  };
}

/** Every task has the default identity, for the API itself. If it is given more than once, the last one wins. */
function canonicalIdentities({ identity, identities }: Task): Pick<Task, 'identity' | 'identities'> {
  const isDefault = ({ name }: TaskIdentity): boolean => name === '' || name === DEFAULT_IDENTITY;
  const given = identities.findLast(isDefault) ?? identity ?? IDENTITY_WIRE.empty;
  return {
    identity: { ...withSignal(given), name: DEFAULT_IDENTITY, audience: [API_AUDIENCE] },
    identities: identities.filter((each) => !isDefault(each)).map(withSignal),
  };
}

const withSignal = (identity: TaskIdentity): TaskIdentity => ({
  ...identity,
  changeSignal: identity.changeSignal.toUpperCase(),
});
