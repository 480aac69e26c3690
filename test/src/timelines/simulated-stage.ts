import type { AllocLink } from '@steppe/client';
import { SimulatedNode } from '@steppe/client/testing';
import { NodeAllocations } from '@steppe/region';
import { PeriodicJobs, PeriodicLauncher, StateEvents } from '@steppe/region/internal';
import { NODE_SECRET, RegionFixture } from '@steppe/region/testing';
import { AllocHealth } from '@steppe/services/internal';
import { isSteppeError } from '@steppe/values';
import { MockDriver } from './mock-driver.js';
import { RegionApi, SETTINGS } from './region-api.js';
import type { Stage, StageReply } from './stage.js';
import type { JobReads } from './visible-state.js';
import type { ApiEvent } from './write-kinds.js';

/** Milliseconds of one pass, and of a whole step. */
const PASS_MS = 50;
const STEP_MS = 120_000;
const HEARTBEAT_MS = 5_000;

/** Datacenters of the nodes by name. */
const DATACENTERS = { one: 'dc1', two: 'dc2' };

/**
 * A region with one server and two nodes in simulated time. All its parts are those of real agents, except the task
 * driver and what connects them.
 */
export class SimulatedStage implements Stage {
  readonly isExact = true;
  readonly maxPasses = STEP_MS / PASS_MS;
  readonly commits: (readonly ApiEvent[])[] = [];
  readonly #region = new RegionFixture();
  readonly #api = new RegionApi(this.#region);
  readonly #driver = new MockDriver(this.#region);
  readonly #events = new StateEvents(this.#region.state);

  /** @param variant - each one breaks the scheduler's ties between nodes in another way */
  async start(variant = 0): Promise<void> {
    for (let n = 0; n < variant; n += 1) this.#region.random.next();
    const { state, leadership, clock, logger } = this.#region;
    const jobs = new PeriodicJobs(SETTINGS, this.#region);
    await this.#region.start();
    await new PeriodicLauncher({ state, leadership, jobs, clock, logger }).start();
    await this.#events.start();
    state.onDidCommit((commit) => {
      if (commit !== undefined) this.commits.push(this.#events.of(commit));
    });
    for (const [name, datacenter] of Object.entries(DATACENTERS)) await this.#addNode(name, datacenter);
  }

  async request(method: string, path: string, body: unknown): Promise<StageReply> {
    // Reads change nothing, and `read` shows the state.
    if (method === 'GET') return { isRefused: undefined };
    // Requests wait for commits, which need no time.
    const reply = this.#api.request(method, path, body).then(
      (json) => ({ isRefused: false, json }),
      (error: unknown) => {
        if (!isSteppeError(error)) throw error;
        return { isRefused: true };
      },
    );
    await this.#region.clock.advance(0);
    return reply;
  }

  async read(jobId: string): Promise<JobReads> {
    return this.#api.read(jobId);
  }

  nodeId(name: string): string {
    return name;
  }

  dropFlag(): void {
    this.#driver.hasFlag = false;
  }

  async stopServer(ms: number): Promise<void> {
    this.#region.lead(false);
    await this.#region.clock.advance(ms);
    this.#region.lead(true);
  }

  pass(): Promise<void> {
    return this.#region.clock.advance(PASS_MS);
  }

  async #addNode(name: string, datacenter: string): Promise<void> {
    const region = this.#region;
    const { clock, random, logger } = region;
    const driver = { ...(await this.#driver.fingerprint()), updateTimeMs: 0 };
    await region.addNode(name, { datacenter, drivers: { [this.#driver.name]: driver }, resources: RESOURCES });
    clock.setTicker(HEARTBEAT_MS, () => {
      if (region.leadership.isLeader) void region.beat(name);
    });
    const registration = region.node(name);
    if (registration === undefined) throw new Error(`there is no node ${name}`);
    const health = new AllocHealth({ clock, checks: { of: () => [] } });
    const node = new SimulatedNode(registration, NODE_SECRET, {
      link: this.#link(),
      drivers: [this.#driver],
      hooks: [health],
      clock,
      random,
      logger,
    });
    await node.start();
  }

  /** Connects a node directly with the services for nodes. */
  #link(): AllocLink {
    const { state, clock, reports } = this.#region;
    // Signing tokens takes real time.
    const assigned = new NodeAllocations({ state, clock, tokens: { sign: async () => [] } });
    return {
      disks: undefined,
      restartSlots: undefined,
      addresses: () => Promise.reject(new Error('this link lists no addresses')),
      clientAllocs: (_, node, query, { signal }) => assigned.indexes(node, { ...query, signal }),
      allocations: (_, node, query, { signal }) => assigned.allocations(node, { ...query, signal }),
      signIdentities: async () => [],
      updateAllocs: (_, node, told) => reports.report(node, told),
    };
  }
}

const RESOURCES = {
  cpuShares: 4_000,
  totalCores: 4,
  memoryMb: 4_096,
  diskMb: 100_000,
  networks: [],
  minDynamicPort: 20_000,
  maxDynamicPort: 32_000,
};
