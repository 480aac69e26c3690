import { eventually, ownLoopbackHost, type SeededRandom } from '@steppe/testing';
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { setTimeout as pause } from 'node:timers/promises';
import { promisify } from 'node:util';
import { request } from '../kit/requests.js';
import { DiskCounter } from './disk-counter.js';
import { flood, type FloodReport } from './flood.js';
import type { JobWriter } from './job-writer.js';
import type { LeaderWatch } from './leader-watch.js';
import { ProbedService } from './probed-service.js';
import { RegionApi } from './region-api.js';
import type { ChaosRegion } from './region.js';
import type { ShortTasks } from './short-tasks.js';

export const OPERATIONS = ['drain', 'update', 'restore', 'rebuild', 'flood'] as const;
export type Operation = (typeof OPERATIONS)[number];

/** Observers whose expectations a restore takes back. */
export interface Observers {
  readonly writer: JobWriter;
  readonly short: ShortTasks;
  readonly watch: LeaderWatch;
}

const DRAIN_DEADLINE_NS = 3_600e9;
const FLOODING_ADDRESSES = 3;
const HEALTH_WITHIN_MS = 5_000;
const HEALTH_PAUSE_MS = 250;

/** What operators and users do: drains, updates of a job with a migrating disk, restores, and floods of requests. */
export class Operations {
  readonly counter: DiskCounter;
  readonly service: ProbedService;
  readonly done: Record<Operation, number> = { drain: 0, update: 0, restore: 0, rebuild: 0, flood: 0 };
  readonly floods: FloodReport[] = [];
  readonly #region: ChaosRegion;
  readonly #random: SeededRandom;
  readonly #api: RegionApi;

  constructor(region: ChaosRegion, random: SeededRandom) {
    this.#region = region;
    this.#random = random;
    this.#api = new RegionApi(region);
    this.counter = new DiskCounter(region.directory);
    this.service = new ProbedService(region.directory);
  }

  async start(): Promise<void> {
    for (const Job of [this.counter.nextJob(), this.service.job]) await this.#api.put('/v1/jobs', { Job });
    await this.settled();
  }

  /** Resolves when the operation is complete, and the jobs work again. */
  async perform(operation: Operation, observers: Observers): Promise<void> {
    if (operation === 'drain') await this.#drain();
    else if (operation === 'update') await this.#update(1 + Math.floor(this.#random.next() * 3));
    else if (operation === 'flood') this.floods.push(await this.#flood(observers));
    else await this.#restore(observers, operation === 'rebuild');
    await this.settled();
    this.done[operation] += 1;
  }

  /** Waits until all nodes are ready, both instances answer, and the newest allocation of the counter counts. */
  async settled(): Promise<void> {
    const counted = this.counter.entries().length;
    await eventually(async () => {
      const unready = (await this.#api.nodes()).filter(({ Status }) => Status !== 'ready');
      if (unready.length > 0) throw new Error(unready.map(({ Name, Status }) => `${Name} is ${Status}`).join(', '));
      const [web, answering] = [await this.#api.live(this.service.jobId), await this.service.answering()];
      if (answering !== 2 || web.some(({ ClientStatus }) => ClientStatus !== 'running')) {
        throw new Error(
          `${answering} instances answer, of ${JSON.stringify(web.map(({ ClientStatus }) => ClientStatus))}`,
        );
      }
      const { Version } = await this.#api.get<{ readonly Version: number }>(`/v1/job/${this.counter.jobId}`);
      const [live] = await this.#api.live(this.counter.jobId);
      const entries = this.counter.entries();
      if (live?.JobVersion !== Version || entries.length === counted || entries.at(-1)?.allocId !== live.ID) {
        throw new Error(`version ${Version} of the counter does not count`);
      }
    });
  }

  /** Drains the node of the counter, or one of the service. */
  async #drain(): Promise<void> {
    const { jobId } = this.done.drain % 2 === 0 ? this.counter : this.service;
    const [{ NodeID } = { NodeID: '' }] = await this.#api.live(jobId);
    const drain = async (): Promise<void> => {
      await this.#api.put(`/v1/node/${NodeID}/drain`, { DrainSpec: { Deadline: DRAIN_DEADLINE_NS } });
      await eventually(async () => {
        const node = (await this.#api.nodes()).find(({ ID }) => ID === NodeID);
        if (node?.Drain !== false) throw new Error(`${node?.Name} is still draining`);
      });
      await this.settled();
    };
    await this.service.during(`drain ${this.done.drain + 1}`, drain());
    await this.#api.put(`/v1/node/${NodeID}/eligibility`, { Eligibility: 'eligible' });
  }

  /** Submits versions without waiting, so that some never start. */
  async #update(versions: number): Promise<void> {
    for (let n = 0; n < versions; n += 1) await this.#api.put('/v1/jobs', { Job: this.counter.nextJob() });
  }

  /** Registers and lists through the followers. Without ACLs, only its addresses tell the flood from the writer. */
  async #flood({ writer, watch }: Observers): Promise<FloodReport> {
    const [{ servers, urls }, random] = [this.#region, this.#random];
    await eventually(() => assert.ok(watch.term, 'no server leads'));
    const { term, leader } = watch;
    const followers = servers.flatMap(({ name, agent }) => (name === leader ? [] : (agent?.url ?? [])));
    const requireHealth = async (url: string): Promise<void> => {
      const { status, text } = await request(`${url}/v1/agent/health`, { withinMs: HEALTH_WITHIN_MS });
      assert.equal(status, 200, `the health of ${url} is ${text}`);
    };
    const run = (): Promise<FloodReport> =>
      flood(
        {
          id: `flood-${this.done.flood}`,
          random,
          urls: followers.length > 0 ? followers : urls,
          addresses: [...new Set(Array.from({ length: FLOODING_ADDRESSES }, () => ownLoopbackHost()))],
          writeShare: 0.25 + random.next() / 2,
          lastsMs: 5_000 + random.next() * 10_000,
        },
        {
          runModule: async (file) => (await promisify(execFile)(process.execPath, [file])).stdout,
          probe: async () => void (await Promise.all([...urls.map(requireHealth), pause(HEALTH_PAUSE_MS)])),
        },
      );
    const [report, failures] = await writer.during(run);
    const harms = [...report.harms];
    if (watch.term !== term) harms.push(`${leader} lost its leadership`);
    if (failures.length > 0) harms.push(`${failures.length} writes from another address failed: ${failures[0]}`);
    return { ...report, harms };
  }

  /** Goes back to a snapshot from before an update of the counter. @param isRebuilt - into empty servers */
  async #restore({ writer, short, watch }: Observers, isRebuilt: boolean): Promise<void> {
    const firstJob = await short.checkpoint(this.#api);
    const writes = writer.checkpoint();
    const snapshot = await this.#api.saveSnapshot();
    const lastJob = short.submitted;
    const [before] = await this.#api.live(this.counter.jobId);
    await this.#update(1);
    await this.settled();
    // The disk stays on its node, unless that is still away after the last fault.
    const [after] = await this.#api.live(this.counter.jobId);
    if (after !== undefined && after.NodeID !== before?.NodeID) this.counter.undoMigration(after.ID);
    await writer.rewind(writes, async () => {
      if (isRebuilt) await this.#rebuild(watch);
      await this.#api.restoreSnapshot(snapshot);
    });
    await short.restored(firstJob, lastJob);
    await this.settled();
    // Nodes keep the data of allocations that the snapshot lacks, and their disks are small.
    for (const { ID } of await this.#api.nodes()) await this.#api.put(`/v1/client/gc?node_id=${ID}`);
  }

  /** Replaces all servers by empty ones, and waits until all nodes have met them. */
  async #rebuild(watch: LeaderWatch): Promise<void> {
    const region = this.#region;
    await region.storage.wipe?.(region);
    watch.forgetTerms();
    await Promise.all(region.servers.map((server) => region.launch(server)));
    await eventually(async () => {
      if ((await this.#api.nodes()).length < region.workers.length) throw new Error('not all nodes have registered');
    });
  }
}
