import type { AllocationListStub, TaskEvent } from '@steppe/api';

/** Why an allocation has failed. */
interface Cause {
  readonly allocation: AllocationListStub;
  /** Absent if the cause concerns the whole allocation. */
  readonly task?: string;
  readonly reason: string;
}

const MAX_REASON = 500;
/** Events after which an exit is expected. */
const STOP_REQUESTS = new Set([
  'Killing',
  'Restart Signaled',
  'Sibling Task Failed',
  'Leader Task Dead',
  'Main Tasks Dead',
]);
const START_FAILURES = new Set(['Driver Failure', 'Failed Validation', 'Setup Failure', 'Failed Artifact Download']);

type Search = (events: readonly TaskEvent[], version: number) => TaskEvent | undefined;

const fault: Search = (events) =>
  events.findLast(({ Type, DisplayMessage: text }, at) => {
    const before = events.slice(0, at).findLast((each) => each.Type === 'Started' || STOP_REQUESTS.has(each.Type));
    const isRetried = /^(Not )?Restarting$/.test(events[at + 1]?.Type ?? '');
    if (Type === 'Terminated') {
      // A task that has done its work ends, too.
      return !STOP_REQUESTS.has(before?.Type ?? '') && (isRetried || text !== 'Exit Code: 0');
    }
    if (Type === 'Task hook failed') return isRetried;
    if (Type === 'Restart Signaled') return text.startsWith('healthcheck: ');
    if (Type === 'Killing') return text.startsWith('Template ');
    const isMissing = Type === 'Secret' || (Type === 'Template' && text.startsWith('Missing: '));
    return isMissing ? !events.slice(at).some((each) => each.Type === 'Started') : START_FAILURES.has(Type);
  });

/** The last event about a check of this version that has not passed since. */
const failingCheck: Search = (events, version) => {
  const open = new Map<string, TaskEvent>();
  for (const event of events) {
    // Events without details have null there.
    const { check_service: service, check_name: name, job_version: named } = { ...event.Details };
    if (named !== `${version}`) continue;
    if (event.Type === 'Check Failing') open.set(`${service}\n${name}`, event);
    else if (event.Type === 'Check Passing') open.delete(`${service}\n${name}`);
  }
  return [...open.values()].at(-1);
};

const verdict: Search = (events) => events.findLast(({ Type }) => Type === 'Alloc Unhealthy');

function causeIn(allocation: AllocationListStub, search: Search, version: number): Cause | undefined {
  // A failed task takes its siblings down, so it comes first.
  const tasks = Object.entries(allocation.TaskStates ?? {}).toSorted(([, a], [, b]) => +b.Failed - +a.Failed);
  for (const [task, { Events }] of tasks) {
    const event = search(Events ?? [], version);
    if (event !== undefined) return { allocation, task, reason: event.DisplayMessage.slice(0, MAX_REASON) };
  }
  return undefined;
}

/**
 * Why a version of a job has failed, from the newest allocation that tells. The client status does not: a canary that is
 * stopped between two crashes ends as `complete`.
 */
export function causeOfVersion(allocations: readonly AllocationListStub[], version: number): Cause | undefined {
  const all = allocations.toSorted((a, b) => b.CreateIndex - a.CreateIndex);
  const own = all.filter(
    ({ JobVersion, DeploymentStatus, ClientStatus }) =>
      JobVersion === version && (DeploymentStatus?.Healthy !== true || ClientStatus === 'failed'),
  );
  const first = (among: readonly AllocationListStub[], search: Search): Cause | undefined => {
    for (const allocation of among) {
      const cause = causeIn(allocation, search, version);
      if (cause !== undefined) return cause;
    }
    return undefined;
  };
  const lost = own.find(({ ClientStatus }) => ClientStatus === 'lost');
  return (
    first(own, fault) ??
    // A revert updates allocations in place if it can. Only the events about their checks still name the version.
    first(all, failingCheck) ??
    first(own, verdict) ??
    (lost && { allocation: lost, reason: 'The node is down' })
  );
}
