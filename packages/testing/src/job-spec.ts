/** A job, group or task as the HTTP API takes it, with Nomad's field names. */
type Spec = Record<string, unknown>;

/** Fields that replace the defaults of a job, of its only group, and of that group's only task. */
interface JobChanges {
  readonly job?: object | undefined;
  readonly group?: object | undefined;
  readonly task?: object | undefined;
}

/** The `raw_exec` task `main`, which sleeps for an hour. */
export function taskSpec(task: object = {}): Spec {
  return { Name: 'main', Driver: 'raw_exec', Config: { command: '/bin/sleep', args: ['3600'] }, ...task };
}

/** The group `front`, with one task. */
export function groupSpec(group: object = {}, task: object = {}): Spec {
  return { Name: 'front', Count: 1, Tasks: [taskSpec(task)], ...group };
}

/** A job with one group. The agent fills in all other fields, so it is a service unless `job` has a `Type`. */
export function jobSpec(id: string, { job, group, task }: JobChanges = {}): Spec & { ID: string } {
  return { ID: id, TaskGroups: [groupSpec(group, task)], ...job };
}
