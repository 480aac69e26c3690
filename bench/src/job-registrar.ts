import type { BuiltAgent } from '@steppe/test/kit';
import { eventually } from '@steppe/testing';
import { Agent } from 'node:http';
import { Agent as TlsAgent } from 'node:https';
import { call } from './http-call.js';
import { pause } from './server-regions.js';

const WITHIN_MS = 1_800_000;
const CHECK_MS = 100;
const POLICY = { Name: 'jobs', Rules: 'namespace "default" { policy = "write" }' };

export const PARENT = 'parent';

export interface JobShape {
  readonly count: number;
  readonly memoryMb: number;
  readonly type: 'batch' | 'service';
}

export const SMALL_JOB: JobShape = { count: 1, memoryMb: 10, type: 'batch' };

export function jobOf(id: string, { count, memoryMb, type }: JobShape): object {
  const task = { Name: 'main', Driver: 'raw_exec', Config: { command: '/bin/true' } };
  const small = { ...task, Resources: { CPU: 1, MemoryMB: memoryMb }, LogConfig: { MaxFiles: 1, MaxFileSizeMB: 1 } };
  const group = count === 0 ? { Tasks: [task] } : { Tasks: [small], EphemeralDisk: { SizeMB: 10 } };
  return {
    ID: id,
    Name: id,
    Type: type,
    Datacenters: ['*'],
    TaskGroups: [{ Name: 'main', Count: count, ...group, ...(type === 'service' && { Update: { MaxParallel: 0 } }) }],
  };
}

/** Registers jobs, using a token with a policy. */
export class JobRegistrar {
  readonly servers: readonly BuiltAgent[];
  shape: JobShape = { count: 0, memoryMb: 10, type: 'batch' };
  readonly #agent: Agent;
  #token: string;
  #registered = 0;
  #dispatches = false;

  constructor(servers: readonly BuiltAgent[]) {
    this.servers = servers;
    const ca = servers[0]?.ca;
    this.#agent = ca === undefined ? new Agent({ keepAlive: true }) : new TlsAgent({ keepAlive: true, ca });
    this.#token = servers[0]?.token ?? '';
  }

  /** Number of jobs whose registration has begun. */
  get registered(): number {
    return this.#registered;
  }

  get token(): string {
    return this.#token;
  }

  /** Replaces the management token with one that has a policy. */
  async createToken(): Promise<void> {
    await eventually(WITHIN_MS, () => this.#ask(0, `/v1/acl/policy/${POLICY.Name}`, POLICY));
    const token = await this.#ask(0, '/v1/acl/token', { Type: 'client', Policies: [POLICY.Name] });
    this.#token = (token as { readonly SecretID: string }).SecretID;
    for (const i of this.servers.keys()) await eventually(WITHIN_MS, () => this.#ask(i, '/v1/jobs?stale'));
  }

  /** @param writer - chooses the server */
  async register(writer = 0): Promise<void> {
    this.#registered += 1;
    if (this.#dispatches) await this.#ask(writer, `/v1/job/${PARENT}/dispatch`, {});
    else await this.#ask(writer, '/v1/jobs', { Job: jobOf(`job-${this.#registered}`, this.shape) });
  }

  /** @param number - of the job, from 1 */
  async purge(number: number): Promise<void> {
    await this.#ask(0, `/v1/job/job-${number}?purge=true`, undefined, 'DELETE');
  }

  /** Makes all further jobs dispatches of one parent. */
  async useDispatches(): Promise<void> {
    await this.#ask(0, '/v1/jobs', { Job: { ...jobOf(PARENT, this.shape), ParameterizedJob: {} } });
    this.#dispatches = true;
  }

  /** Registers jobs with concurrent writers until the region has this many. */
  async growTo(jobs: number, writers: number): Promise<void> {
    await Promise.all(
      Array.from({ length: writers }, async (_, writer) => {
        while (this.#registered < jobs) await this.register(writer);
      }),
    );
  }

  /** Resolves once the schedulers have processed all evaluations. */
  async evaluated(): Promise<void> {
    await eventually(WITHIN_MS, async () => {
      await pause(CHECK_MS);
      const pending = (await this.#ask(0, '/v1/evaluations?status=pending&per_page=1')) as readonly unknown[];
      if (pending.length > 0) throw new Error('evaluations are pending');
    });
  }

  /** Writes a policy, whose index counts the commits so far. */
  async readIndex(): Promise<number> {
    const [first] = this.servers as [BuiltAgent];
    const path = `/v1/acl/policy/mark-${this.#registered}`;
    await first.put(path, { ...POLICY, Name: `mark-${this.#registered}` });
    return (await first.json<{ readonly ModifyIndex: number }>(path)).ModifyIndex;
  }

  close(): void {
    this.#agent.destroy();
  }

  async #ask(writer: number, path: string, body?: object, method?: string): Promise<unknown> {
    const { url } = this.servers[writer % this.servers.length] as BuiltAgent;
    const { status, text } = await call(url + path, { method, body, agent: this.#agent, token: this.#token });
    if (status !== 200) throw new Error(`${path}: ${status} ${text}`);
    return JSON.parse(text || 'null');
  }
}
