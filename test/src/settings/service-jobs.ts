import { eventually } from '@steppe/testing';
import { shellTask, type RunningAlloc } from '../api/running-job.js';
import type { TestAgent } from '../kit/test-agent.js';

/** The block of a job that has a service. */
export type Place = 'group' | 'task';

export interface CheckResult {
  readonly Check: string;
  readonly Status: string;
  readonly Output: string;
}

interface DeployedAlloc extends RunningAlloc {
  readonly DeploymentID: string;
  readonly DeploymentStatus: { readonly Healthy: boolean | null } | null;
}

export interface JobChanges {
  /** Fields of the group. */
  readonly group?: object;
  /** Fields of the task `main`. */
  readonly task?: object;
  /** Static ports of the group by label, which other jobs may have too. */
  readonly ports?: Readonly<Record<string, number>>;
  readonly otherTasks?: readonly object[];
}

export const HOUR = 3_600e9;

/** Runs a scenario for services of a group and of a task at the same time. */
export async function inBothPlaces(scenario: (place: Place) => Promise<void>): Promise<void> {
  await Promise.all([scenario('group'), scenario('task')]);
}

/** A check that runs every second. */
export const checkOf = (Name: string, fields: object): object => ({ Name, Interval: 1e9, Timeout: 30e9, ...fields });

export const scriptCheck = (name: string, script: string, fields: object = {}): object =>
  checkOf(name, { Type: 'script', Command: '/bin/sh', Args: ['-c', script], TaskName: 'main', ...fields });

/** A job with one allocation, whose task `main` sleeps. */
export class ServiceJob {
  readonly id: string;
  readonly #agent: TestAgent;
  readonly #place: Place;

  constructor(agent: TestAgent, name: string, place: Place) {
    this.id = `${name}-${place}`;
    this.#agent = agent;
    this.#place = place;
  }

  /** Registers the next version. @param services - named like the job by default */
  async submit(
    services: readonly object[],
    { group, task, otherTasks = [], ports = {} }: JobChanges = {},
  ): Promise<void> {
    const Services = services.map((service) => ({ Name: this.id, ...service }));
    const main = shellTask('main', 'exec sleep 600', { ...(this.#place === 'task' && { Services }), ...task });
    const ReservedPorts = Object.entries(ports).map(([Label, Value]) => ({ Label, Value, IgnoreCollision: true }));
    const TaskGroups = [
      {
        Name: 'g',
        Networks: [{ ReservedPorts }],
        EphemeralDisk: { SizeMB: 10 },
        RestartPolicy: { Attempts: 1_000, Interval: HOUR, Delay: 1e6, Mode: 'fail' },
        Tasks: [main, ...otherTasks].map((each) => ({ ...each, LogConfig: { MaxFiles: 1, MaxFileSizeMB: 1 } })),
        ...(this.#place === 'group' && { Services }),
        ...group,
      },
    ];
    await this.#send('PUT', '/v1/jobs', { Job: { ID: this.id, TaskGroups } });
  }

  /** Promotes the canary once it is healthy. */
  async promote(): Promise<void> {
    const { ID } = await this.get<{ ID: string }>(`/v1/job/${this.id}/deployment`);
    await eventually(() => this.#send('PUT', `/v1/deployment/promote/${ID}`, { DeploymentID: ID, All: true }));
  }

  stop(): Promise<void> {
    return this.#send('DELETE', `/v1/job/${this.id}`);
  }

  /** @throws unless the job has had exactly one allocation */
  async allocation(): Promise<DeployedAlloc> {
    const [only, ...others] = await this.get<readonly RunningAlloc[]>(`/v1/job/${this.id}/allocations`);
    if (only === undefined || others.length > 0) throw new Error(`${this.id} does not have one allocation`);
    return this.get(`/v1/allocation/${only.ID}`);
  }

  /** Waits until the current deployment has judged the allocation. */
  health(): Promise<boolean> {
    return eventually(async () => {
      const { ID } = await this.get<{ ID: string }>(`/v1/job/${this.id}/deployment`);
      const { DeploymentID, DeploymentStatus } = await this.allocation();
      const isHealthy = DeploymentID === ID ? DeploymentStatus?.Healthy : undefined;
      if (typeof isHealthy !== 'boolean') throw new Error(`${this.id} has no health yet`);
      return isHealthy;
    });
  }

  async events(task = 'main'): Promise<readonly string[]> {
    return (await this.allocation()).TaskStates[task]?.Events.map(({ DisplayMessage }) => DisplayMessage) ?? [];
  }

  async restarts(): Promise<number> {
    return (await this.allocation()).TaskStates['main']?.Restarts ?? 0;
  }

  /** Results by the name of their check. */
  async checks(): Promise<Readonly<Record<string, CheckResult>>> {
    const { ID } = await this.allocation();
    const results = await this.get<Readonly<Record<string, CheckResult>>>(`/v1/client/allocation/${ID}/checks`);
    return Object.fromEntries(Object.values(results).map((result) => [result.Check, result]));
  }

  /** Its instances in Steppe's registry, by service name. */
  async instances(): Promise<readonly Readonly<Record<string, unknown>>[]> {
    const instances = await this.get<readonly { ServiceName: string }[]>(`/v1/job/${this.id}/services`);
    return instances.toSorted((a, b) => a.ServiceName.localeCompare(b.ServiceName));
  }

  async get<T>(path: string): Promise<T> {
    return (await this.#agent.request(path)).json();
  }

  async #send(method: string, path: string, body: object = {}): Promise<void> {
    const { status, text } = await this.#agent.request(path, { method, body: JSON.stringify(body) });
    if (status !== 200) throw new Error(`${path}: ${text}`);
  }
}
