import { hash } from 'node:crypto';
import type { ScalingPolicy } from '../scaling.js';

/**
 * Adds the scaled target to a policy, and an id derived from it. The id is therefore the same in all versions of the
 * job, and on every server.
 */
export function withTarget(policy: ScalingPolicy, target: Readonly<Record<string, string>>): ScalingPolicy {
  const digest = hash('sha256', JSON.stringify([policy.type, ...Object.values(target)]), 'hex');
  const parts = [digest.slice(0, 8), digest.slice(8, 12), `8${digest.slice(13, 16)}`, `8${digest.slice(17, 20)}`];
  const id = [...parts, digest.slice(20, 32)].join('-');
  return { ...policy, target, id, namespace: '', createIndex: 0, modifyIndex: 0 };
}
