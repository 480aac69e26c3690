import { hash } from 'node:crypto';
import type { Job } from '../job.js';
import type { ScalingPolicy } from '../scaling.js';
import type { Service } from '../service.js';
import type { TaskGroup } from '../task-group.js';
import { canonicalNetwork } from './canonical-network.js';
import { canonicalService } from './canonical-service.js';
import { canonicalTask } from './canonical-task.js';

/** Volumes of other types are dropped. */
const VOLUME_TYPES: ReadonlySet<string> = new Set(['host', 'csi']);

/** Canonicalizes a group. @param job - with its defaults filled in */
export function canonicalGroup(group: TaskGroup, job: Job): TaskGroup {
  const volumes = Object.entries(group.volumes).filter(([, { type }]) => VOLUME_TYPES.has(type));
  const names = { job: job.name, group: group.name, task: 'group' };
  return {
    ...group,
    volumes: Object.fromEntries(volumes),
    networks: group.networks.map(canonicalNetwork),
    services: group.services.map((service) => canonicalService(withTask(service, group), names, job.namespace)),
    scaling: group.scaling && withTarget(group.scaling, { Namespace: job.namespace, Job: job.id, Group: group.name }),
    stopAfterClientDisconnectMs: undefined,
    maxClientDisconnectMs: undefined,
    preventRescheduleOnLost: false,
    tasks: group.tasks.map((task) => canonicalTask(task, group, job)),
  };
}

/** A Connect native service must name its task, unless the group has only one. */
function withTask(service: Service, { networks, tasks }: TaskGroup): Service {
  const { connect, taskName } = service;
  const [task] = tasks;
  const isNative = connect?.native === true && connect.sidecarService === undefined;
  return isNative && taskName === '' && networks.length > 0 && task !== undefined && tasks.length === 1
    ? { ...service, taskName: task.name }
    : service;
}

/**
 * Adds the scaled target to a policy, and an id derived from it. The id is therefore the same in all versions of the
 * job, and on every server.
 */
function withTarget(policy: ScalingPolicy, target: Readonly<Record<string, string>>): ScalingPolicy {
  const digest = hash('sha256', JSON.stringify([policy.type, ...Object.values(target)]), 'hex');
  const parts = [digest.slice(0, 8), digest.slice(8, 12), `8${digest.slice(13, 16)}`, `8${digest.slice(17, 20)}`];
  const id = [...parts, digest.slice(20, 32)].join('-');
  return { ...policy, target, id, namespace: '', createIndex: 0, modifyIndex: 0 };
}
