import { JOB_WIRE, type Allocation, type Job } from '@steppe/domain';
import {
  ALLOCATION_WIRE,
  encodeAllocation,
  encodeTaskStates,
  portRolesOf,
  redactAllocation,
} from '@steppe/domain/internal';
import { allocationProblem, jobOfAllocation } from '@steppe/region/internal';
import type { StateReader } from '@steppe/state';
import { ROW_TEXTS } from '../shared/cached-view.js';
import { encodeProblem, NOT_IN_STUB } from './schemas.js';

/** Fields of a list entry, in the order of the reply. */
const STUB_FIELDS: readonly string[] = Object.values(ALLOCATION_WIRE.fields)
  .map(({ name }) => name)
  .filter((name) => !NOT_IN_STUB.includes(name))
  .toSorted();

/** Task states have an encoder of their own. */
const WIRE_FIELDS: ReadonlySet<string> = new Set(STUB_FIELDS.filter((name) => name !== 'TaskStates'));

const NO_TRANSITION = {
  ForceReschedule: null,
  Migrate: null,
  MigrateDisablePlacement: null,
  NoShutdownDelay: null,
  Reschedule: null,
};

export interface StubOptions {
  readonly taskStates: boolean;
  readonly resources: boolean;
}

/** The field `Problem`, which only allocations with one have. */
function problemField(allocation: Allocation): object {
  const problem = allocationProblem(allocation);
  return problem === undefined ? {} : { Problem: encodeProblem(problem) };
}

/** Encodes an allocation for lists. */
export function encodeAllocationStub(allocation: Allocation, { taskStates, resources }: StubOptions) {
  const wire = ALLOCATION_WIRE.encodeFields(redactAllocation(allocation), WIRE_FIELDS);
  wire['DesiredTransition'] = { ...NO_TRANSITION, ...(wire['DesiredTransition'] as object | null) };
  wire['PreemptedByAllocation'] ??= '';
  wire['TaskStates'] = taskStates ? encodeTaskStates(allocation.taskStates) : null;
  const stub: Record<string, unknown> = {};
  for (const name of STUB_FIELDS) if (resources || name !== 'AllocatedResources') stub[name] = wire[name] ?? null;
  return taskStates ? Object.assign(stub, problemField(allocation)) : stub;
}

/** Shows allocations as the items of a list, whose JSON is cached. */
export const allocationStubView = ROW_TEXTS.cachedByFlags(encodeAllocationStub);

/** Encodes the fields of an allocation that a filter refers to, and those that Steppe never sets. */
export function encodeForFilter(reader: StateReader, allocation: Allocation, fields: ReadonlySet<string>): object {
  const job = fields.has('Job') ? jobOfAllocation(reader, allocation) : undefined;
  return {
    DeploymentStatus: null,
    PreemptedAllocations: null,
    PreemptedByAllocation: '',
    ...ALLOCATION_WIRE.encodeFields(redactAllocation(allocation), fields),
    Job: job === undefined ? null : JOB_WIRE.encode(job),
  };
}

/** Encodes an allocation without its job. @param served - the namespaces that the ingress serves */
export function briefAllocation(reader: StateReader, allocation: Allocation, served: readonly string[]): object {
  const job = jobOfAllocation(reader, allocation);
  const roles = job && { PortRoles: portRolesOf(job, allocation.taskGroup, served.includes(job.namespace)) };
  return Object.assign(encodeAllocation(allocation), roles, problemField(allocation));
}

/** Encodes an allocation for `GET /v1/allocation/:id`, with its job, which Nomad's command line requires. */
export function fullAllocation(
  reader: StateReader,
  allocation: Allocation,
  encodeJob = (job: Job): object => JOB_WIRE.encode(job),
): object {
  const job = jobOfAllocation(reader, allocation);
  return Object.assign(encodeAllocation(allocation), job && { Job: encodeJob(job) }, problemField(allocation));
}
