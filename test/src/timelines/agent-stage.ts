import { TaskDriver } from '@steppe/client/di';
import type { Clock as ClockType } from '@steppe/runtime';
import { Clock } from '@steppe/runtime/di';
import { eventually } from '@steppe/testing';
import { ContainerModule } from 'inversify';
import { setTimeout as wait } from 'node:timers/promises';
import { openStream, type OpenStream } from '../api/open-stream.js';
import { startServerAgent, startWorkerAgent, type TestAgent } from '../kit/test-agent.js';
import { MockDriver } from './mock-driver.js';
import type { Stage, StageReply } from './stage.js';
import type { JobReads } from './visible-state.js';
import type { ApiEvent } from './write-kinds.js';

const PASS_MS = 100;
const STEP_MS = 60_000;

/** Datacenters of the nodes by name. */
const DATACENTERS = { one: 'dc1', two: 'dc2' };
const CLIENT = { enabled: true, cpuTotalCompute: 4_000, memoryTotalMb: 4_096 };

/** A server and two client agents, which are asked over HTTP. Several timelines can be replayed at the same time. */
export class AgentStage implements Stage {
  readonly isExact = false;
  readonly maxPasses = STEP_MS / PASS_MS;
  readonly commits: (readonly ApiEvent[])[] = [];
  readonly #drivers: MockDriver[] = [];
  readonly #nodes = new Map<string, string>();
  #agents: readonly TestAgent[] = [];
  #stream: OpenStream | undefined;

  async start(): Promise<void> {
    const server = await startServerAgent();
    this.#agents = [server];
    const workers = Object.entries(DATACENTERS).map(async ([name, datacenter]) => {
      const client = { ...CLIENT, servers: [await rpcAddress(server)] };
      return startWorkerAgent({ settings: { name, datacenter, client }, modules: [this.#driverModule()] });
    });
    this.#agents = [server, ...(await Promise.all(workers))];
    await eventually(async () => {
      for (const { ID, Name, Status } of await this.#get<readonly NodeStub[]>('/v1/nodes')) {
        if (Status === 'ready') this.#nodes.set(Name, ID);
      }
      if (this.#nodes.size < workers.length) throw new Error('the nodes are not ready');
    });
    this.#stream = await openStream(server, '/v1/event/stream');
    void this.#follow(this.#stream);
  }

  async stop(): Promise<void> {
    this.#stream?.leave();
    for (const agent of this.#agents.toReversed()) await agent.stop();
  }

  async request(method: string, path: string, body: unknown): Promise<StageReply> {
    const { status, text } = await this.#server.request(path, {
      method,
      ...(body === undefined ? {} : { body: JSON.stringify(body) }),
    });
    return status < 400 ? { isRefused: false, json: JSON.parse(text) as unknown } : { isRefused: true };
  }

  async read(jobId: string): Promise<JobReads> {
    const path = `/v1/job/${encodeURIComponent(jobId)}`;
    const [job, { Versions: versions }, deployments, allocations, summary] = await Promise.all([
      this.#get<JobReads['job']>(path),
      this.#get<{ readonly Versions: JobReads['versions'] }>(`${path}/versions`),
      this.#get<JobReads['deployments']>(`${path}/deployments`),
      this.#get<JobReads['allocations']>(`${path}/allocations`),
      this.#get<JobReads['summary']>(`${path}/summary`),
    ]);
    return { job, versions, deployments, allocations, summary };
  }

  nodeId(name: string): string {
    return this.#nodes.get(name) ?? name;
  }

  dropFlag(): void {
    for (const driver of this.#drivers) driver.hasFlag = false;
  }

  pass(): Promise<void> {
    return wait(PASS_MS);
  }

  get #server(): TestAgent {
    const [server] = this.#agents;
    if (server === undefined) throw new Error('the agents have not been started');
    return server;
  }

  async #get<T>(path: string): Promise<T> {
    const { status, text } = await this.#server.request(path);
    if (status !== 200) throw new Error(`${path}: ${status} ${text}`);
    return JSON.parse(text) as T;
  }

  async #follow(stream: OpenStream): Promise<void> {
    let seen = 0;
    const take = (text: string): boolean => {
      const end = text.lastIndexOf('\n');
      const lines = text.slice(seen, end + 1).split('\n');
      seen = end + 1;
      for (const line of lines) {
        const { Events = [] } = JSON.parse(line || '{}') as { readonly Events?: readonly ApiEvent[] };
        if (Events.length > 0) this.commits.push(Events);
      }
      return false;
    };
    // Ends with an error when the test leaves.
    await stream.readUntil(take).catch(() => undefined);
  }

  #driverModule(): ContainerModule {
    return new ContainerModule(({ bind }) => {
      bind(TaskDriver).toResolvedValue(
        (clock: ClockType) => {
          const driver = new MockDriver({ clock });
          this.#drivers.push(driver);
          return driver;
        },
        [Clock],
      );
    });
  }
}

interface NodeStub {
  readonly ID: string;
  readonly Name: string;
  readonly Status: string;
}

async function rpcAddress(server: TestAgent): Promise<string> {
  const { json } = await server.request('/v1/agent/members');
  const { Members } = json() as { readonly Members: readonly { readonly Tags: { readonly port: string } }[] };
  return `127.0.0.1:${Members[0]?.Tags.port}`;
}
