import type { TaskEvent } from './task-state.js';

/** Types of the task events that Steppe adds for health checks. */
export const CHECK_FAILING = 'Check Failing';
export const CHECK_PASSING = 'Check Passing';

/** The result of a check of an app that has passed, and since then only timed out. */
export const SLOW_RESULT = 'it is slower than checkTimeout';

/** A failing check, as the details of a task event name it. */
export interface FailingCheck {
  readonly name: string;
  readonly service: string;
  /** Such as `HTTP 503`, or empty. Never the check's output, which may hold secrets. */
  readonly result: string;
}

/** @param jobVersion - in-place updates change the checks of an allocation, but keep its events */
export const checkDetails = ({ name, service, result }: FailingCheck, jobVersion: number): TaskEvent['details'] => ({
  check_name: name,
  check_service: service,
  check_result: result,
  job_version: `${jobVersion}`,
});

/** The check that an event names, if any. */
export function checkOf({ details }: Pick<TaskEvent, 'details'>): FailingCheck | undefined {
  const { check_name: name, check_service: service = '', check_result: result = '' } = details;
  return name === undefined ? undefined : { name, service, result };
}

/** The `Check Failing` events of this job version that no `Check Passing` has followed. */
export function openCheckEvents(events: readonly TaskEvent[], jobVersion: number): readonly TaskEvent[] {
  const open = new Map<string, TaskEvent>();
  for (const event of events) {
    const { check_name: name, check_service: service, job_version: version } = event.details;
    if (version !== `${jobVersion}`) continue;
    if (event.type === CHECK_FAILING) open.set(`${service}\n${name}`, event);
    else if (event.type === CHECK_PASSING) open.delete(`${service}\n${name}`);
  }
  return [...open.values()];
}

/** Omits a generated name, which only repeats that of the service. */
export const checkSubject = ({ name, service }: FailingCheck): string =>
  `${/^service: ".*" check$/.test(name) ? 'The check' : `Check ${JSON.stringify(name)}`} of service ${JSON.stringify(service)}`;

export const failingCheckText = (check: FailingCheck): string =>
  `${checkSubject(check)} is not passing${check.result === '' ? '' : `: ${check.result}`}`;
