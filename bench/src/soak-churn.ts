// The steady work of the soak: short tasks, deployments, and requests whose callers go away.
import { setTimeout as pause } from 'node:timers/promises';

const STEP_MS = 5_000;
const ABANDON_MS = 1_500;
const STEPS_PER_VARIABLE = 3;
const STEPS_PER_DEPLOYMENT = 15;
const STEPS_PER_COLLECTION = 15;
/** Requests that never end by themselves. */
const ENDLESS = ['/v1/event/stream', '/v1/agent/monitor?log_level=debug', '/v1/nodes?index=999999999'];

const task = (script: string, version = 0): object => ({
  Name: 'main',
  Driver: 'raw_exec',
  Config: { command: '/bin/sh', args: ['-c', script] },
  Env: { VERSION: `${version}` },
  Resources: { CPU: 10, MemoryMB: 32 },
  LogConfig: { MaxFiles: 1, MaxFileSizeMB: 1 },
  Templates: [
    {
      DestPath: 'local/settings',
      ChangeMode: 'signal',
      ChangeSignal: 'SIGCONT',
      Splay: 0,
      EmbeddedTmpl:
        '{{ with nomadVar "nomad/jobs" }}{{ .step }}{{ end }}{{ range nomadService "web" }} {{ .Port }}{{ end }}',
    },
  ],
});

const group = (service: object, rest: object): object => ({
  Name: 'main',
  EphemeralDisk: { SizeMB: 10 },
  Networks: [{ DynamicPorts: [{ Label: 'http' }] }],
  Services: [{ Provider: 'nomad', PortLabel: 'http', ...service }],
  ...rest,
});

const SHORT_JOB = {
  ID: 'short',
  Type: 'batch',
  ParameterizedJob: {},
  TaskGroups: [group({ Name: 'short' }, { Tasks: [task('cat local/settings; sleep 1')] })],
};

const webJob = (version: number): object => ({
  ID: 'web',
  TaskGroups: [
    group(
      { Name: 'web', Checks: [{ Type: 'tcp', Interval: 5e9, Timeout: 1e9 }] },
      {
        Count: 2,
        Update: { MaxParallel: 1, MinHealthyTime: 1e9, HealthCheck: 'task_states' },
        Tasks: [task('for i in $(seq 120); do echo line $i; sleep 5; done', version)],
      },
    ),
  ],
});

interface AllocationStub {
  readonly ID: string;
  readonly ClientStatus: string;
}

/** Keeps an agent lightly busy. Every request must succeed. */
export class SoakChurn {
  readonly #url: string;
  #token = '';
  #steps = 0;

  constructor(url: string) {
    this.#url = url;
  }

  /** Number of short tasks so far. */
  get tasks(): number {
    return this.#steps;
  }

  /** Bootstraps the ACL system, and registers the job of the short tasks. */
  async prepare(): Promise<void> {
    this.#token = (await this.ask<{ SecretID: string }>('POST', '/v1/acl/bootstrap')).SecretID;
    await this.ask('PUT', '/v1/jobs', { Job: SHORT_JOB });
  }

  /** Starts one short task, and whatever else is due. Takes five seconds. */
  async step(): Promise<void> {
    await Promise.all([this.#work(this.#steps), pause(STEP_MS)]);
    this.#steps += 1;
  }

  /** Stops the service, and resolves when all tasks have ended and their allocations are collected. */
  async finish(): Promise<void> {
    await this.ask('DELETE', '/v1/job/web');
    const isLive = ({ ClientStatus }: AllocationStub): boolean => ['pending', 'running'].includes(ClientStatus);
    while ((await this.ask<AllocationStub[]>('GET', '/v1/allocations')).some(isLive)) await pause(STEP_MS);
    await this.ask('PUT', '/v1/system/gc');
    await pause(STEP_MS);
  }

  async ask<T>(method: string, path: string, body?: object): Promise<T> {
    const reply = await this.#fetch(path, { method, ...(body && { body: JSON.stringify(body) }) });
    const text = await reply.text();
    if (!reply.ok) throw new Error(`${method} ${path}: ${reply.status} ${text}`);
    return JSON.parse(text || 'null') as T;
  }

  async #work(step: number): Promise<void> {
    if (step % STEPS_PER_VARIABLE === 0) await this.ask('PUT', '/v1/var/nomad/jobs', { Items: { step: `${step}` } });
    if (step % STEPS_PER_DEPLOYMENT === 0) await this.ask('PUT', '/v1/jobs', { Job: webJob(step) });
    // Otherwise the state would grow for hours, which hides a leak.
    if (step % STEPS_PER_COLLECTION === STEPS_PER_COLLECTION - 1) await this.ask('PUT', '/v1/system/gc');
    await this.ask('PUT', '/v1/job/short/dispatch', {});
    const allocations = await this.ask<AllocationStub[]>('GET', '/v1/job/web/allocations');
    const logs = allocations
      .filter(({ ClientStatus }) => ClientStatus === 'running')
      .slice(0, 1)
      .map(({ ID }) => `/v1/client/fs/logs/${ID}?task=main&type=stdout&follow=true`);
    await Promise.all([...logs, ENDLESS[step % ENDLESS.length] ?? ''].map((path) => this.#abandon(path)));
  }

  async #abandon(path: string): Promise<void> {
    const signal = AbortSignal.timeout(ABANDON_MS);
    try {
      const reply = await this.#fetch(path, { signal });
      if (!reply.ok) throw new Error(`GET ${path}: ${reply.status}`);
      await reply.arrayBuffer();
    } catch (error) {
      if (!signal.aborted) throw error;
    }
  }

  #fetch(path: string, options: RequestInit): Promise<Response> {
    return fetch(`${this.#url}${path}`, { ...options, headers: { 'X-Nomad-Token': this.#token } });
  }
}
