import type { Constraint } from './constraint.js';
import { fillJob } from './document/fill-job.js';
import { readJobDocument } from './document/read-job-document.js';
import { JOB_WIRE, type Job } from './job.js';

/**
 * Decodes a job that Nomad has stored, without the constraint that Nomad adds for services with the provider `consul`.
 * Steppe registers those on nodes without Consul, too.
 * @throws FIELD_INVALID
 */
export function decodeNomadJob(json: unknown): Job {
  const job = JOB_WIRE.decode(fillJob(readJobDocument(json)), 'Job');
  const taskGroups = job.taskGroups.map((group) => ({
    ...withoutConsul(group),
    tasks: group.tasks.map(withoutConsul),
  }));
  return { ...job, taskGroups };
}

const withoutConsul = <T extends { readonly constraints: readonly Constraint[] }>(owner: T): T => ({
  ...owner,
  constraints: owner.constraints.filter((constraint) => !isImplicit(constraint)),
});

const isImplicit = ({ left, operand, right }: Constraint): boolean =>
  left === '${attr.consul.version}' && operand === 'semver' && /^>= 1\.[78]\.0$/.test(right);
