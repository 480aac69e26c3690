import type { Job } from '@steppe/domain';
import type { Clock } from '@steppe/runtime';
import { FairSemaphore, TokenBucket, type Rate } from '@steppe/runtime/internal';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Renderer, RenderReply, RenderRequest } from '../render/render-messages.js';
import { ConsulShares, type ConsulShare } from './consul-shares.js';
import { templateQuotas, type TemplateQuotas } from './template-quotas.js';

/** Milliseconds of rendering. */
const ALLOCATION_TIME: Rate = { burst: 30_000, perSecond: 100 };
const JOB_TIME: Rate = { burst: 120_000, perSecond: 500 };
/** Concurrent renderings of the node, and of jobs with slow templates, so that these cannot starve the others. */
const MAX_RENDERINGS = 4;
const MAX_SLOW_RENDERINGS = 2;
/** A rendering that takes longer than this marks its job as slow for a while. */
const SLOW_MS = 250;
const SLOW_FOR_MS = 60_000;

/** Reads of data by one job. Every `BYTES_PER_READ` of a reply count as another read. */
const JOB_READS: Rate = { burst: 2_000, perSecond: 250 };
const BYTES_PER_READ = 64 * 1_024;
/**
 * Requests in flight. They share the agent's connection to its server with heartbeats, and must together stay below
 * its 8,192 concurrent calls.
 */
const MAX_QUERIES = { node: 512, job: 64, allocation: 32 } as const;
/** Counted separately, so that a slow Vault holds up no other data, and once each for reads and renewals. */
const MAX_VAULT_QUERIES = { node: 32, job: 16, allocation: 8, task: 6 } as const;
const MAX_BLOCKING_QUERIES = { node: 6_000, job: 2_000 } as const;

export interface TemplateSharesDeps {
  readonly renderer: Renderer;
  /** Tried first, in the main thread; returns `undefined` for templates that need the renderer. Default: none. */
  readonly renderSimple?: (request: RenderRequest) => RenderReply | undefined;
  readonly clock: Clock;
}

/** Divides the time, memory and requests that a node spends on templates between its jobs and their allocations. */
export class TemplateShares {
  readonly #node: NodeShare;
  /** The share of a job lives as long as one of its allocations refers to it. */
  readonly #jobs = new Map<string, WeakRef<JobShare>>();

  constructor(deps: TemplateSharesDeps) {
    this.#node = {
      ...deps,
      quotas: templateQuotas('node'),
      consul: new ConsulShares(deps.clock),
      turns: new FairSemaphore([1]),
      renderings: new FairSemaphore([MAX_RENDERINGS]),
      slowRenderings: new FairSemaphore([MAX_SLOW_RENDERINGS]),
      queries: new FairSemaphore([MAX_QUERIES.node]),
      vaultQueries: new FairSemaphore([Infinity, MAX_VAULT_QUERIES.node]),
      blockingQueries: 0,
    };
  }

  createAllocationShare(
    allocId: string,
    { namespace, id, parentId }: Pick<Job, 'namespace' | 'id' | 'parentId'>,
  ): AllocationShare {
    for (const [key, job] of this.#jobs) if (job.deref() === undefined) this.#jobs.delete(key);
    // Dispatching or launching a job many times must not multiply its share.
    const path = [namespace, parentId || id];
    const key = JSON.stringify(path);
    const job = this.#jobs.get(key)?.deref() ?? jobShare(path, this.#node);
    this.#jobs.set(key, new WeakRef(job));
    return new AllocationShare(allocId, job, this.#node);
  }
}

interface NodeShare extends TemplateSharesDeps {
  readonly consul: ConsulShares;
  readonly quotas: TemplateQuotas;
  readonly renderings: FairSemaphore;
  readonly slowRenderings: FairSemaphore;
  /** Yields to the event loop between renderings in the main thread. */
  readonly turns: FairSemaphore;
  readonly queries: FairSemaphore;
  readonly vaultQueries: FairSemaphore;
  blockingQueries: number;
}

interface JobShare {
  readonly path: readonly string[];
  readonly quotas: TemplateQuotas;
  readonly renderings: FairSemaphore;
  readonly time: TokenBucket;
  slowUntilMs: number;
  readonly queries: FairSemaphore;
  readonly vaultQueries: FairSemaphore;
  readonly fileReads: FairSemaphore;
  readonly reads: TokenBucket;
  blockingQueries: number;
}

const jobShare = (path: readonly string[], { clock, quotas }: NodeShare): JobShare => ({
  path,
  quotas: templateQuotas('job', quotas),
  renderings: new FairSemaphore([1]),
  time: new TokenBucket(JOB_TIME, clock),
  slowUntilMs: Number.NEGATIVE_INFINITY,
  queries: new FairSemaphore([MAX_QUERIES.job, MAX_QUERIES.allocation]),
  vaultQueries: new FairSemaphore([
    Infinity,
    MAX_VAULT_QUERIES.job,
    MAX_VAULT_QUERIES.allocation,
    MAX_VAULT_QUERIES.task,
  ]),
  fileReads: new FairSemaphore([1]),
  reads: new TokenBucket(JOB_READS, clock),
  blockingQueries: 0,
});

/** Runs the work of an allocation's templates within its share. All methods reject when their signal is aborted. */
export class AllocationShare {
  readonly quotas: TemplateQuotas;
  readonly #id: string;
  readonly #job: JobShare;
  readonly #node: NodeShare;
  readonly #renderings = new FairSemaphore([1]);
  readonly #time: TokenBucket;

  constructor(id: string, job: JobShare, node: NodeShare) {
    this.#id = id;
    this.#job = job;
    this.#node = node;
    this.quotas = templateQuotas('allocation', job.quotas);
    this.#time = new TokenBucket(ALLOCATION_TIME, node.clock);
  }

  /** @param request - called when it is the task's turn, so that it has the latest data */
  render(task: string, request: () => RenderRequest, signal: AbortSignal): Promise<RenderReply> {
    const job = this.#job;
    const { clock, renderer, renderings, slowRenderings } = this.#node;
    const onNode = (): Promise<RenderReply> =>
      renderings.run(job.path, () => this.#runTimed(() => renderer.render(request(), signal)), signal);
    const inJob = async (): Promise<RenderReply> => {
      await job.time.wait(signal);
      const simple = await this.#renderSimple(request, signal);
      if (simple !== undefined) return simple;
      return clock.monotonic() < job.slowUntilMs ? slowRenderings.run(job.path, onNode, signal) : onNode();
    };
    const inAllocation = async (): Promise<RenderReply> => {
      await this.#time.wait(signal);
      return job.renderings.run([this.#id], inJob, signal);
    };
    return this.#renderings.run([task], inAllocation, signal);
  }

  /** The caller charges the bytes of the responses. */
  createConsulShare(task: string): ConsulShare {
    return this.#node.consul.createShare(this.#job, `${this.#id}/${task}`);
  }

  /** Sends a non-blocking query. */
  query<T extends { readonly body: string }>(send: () => Promise<T>, signal: AbortSignal): Promise<T> {
    const { path, queries } = this.#job;
    const onNode = (): Promise<T> => this.#node.queries.run(path, send, signal);
    return this.#runPaced(queries, onNode, signal).then((reply) => this.#charged(reply, reply.body.length));
  }

  /** Sends a request to Vault. The caller charges the bytes of the response. */
  queryVault<T>(
    send: () => Promise<T>,
    signal: AbortSignal,
    { task = '', lane = 'read' }: { readonly task?: string; readonly lane?: string | undefined } = {},
  ): Promise<T> {
    const { path, vaultQueries } = this.#job;
    const onNode = (): Promise<T> => this.#node.vaultQueries.run([lane, ...path], send, signal);
    return this.#runPaced(vaultQueries, onNode, signal, [lane, this.#id, task]);
  }

  chargeBytes(bytes: number): void {
    this.#job.reads.charge(bytes / BYTES_PER_READ);
  }

  /**
   * Sends a blocking query.
   * @returns `undefined` if there are too many, so that the caller must poll
   */
  async blockingQuery<T extends { readonly body: string }>(
    send: () => Promise<T>,
    signal: AbortSignal,
  ): Promise<T | undefined> {
    const [job, node] = [this.#job, this.#node];
    if (job.blockingQueries >= MAX_BLOCKING_QUERIES.job || node.blockingQueries >= MAX_BLOCKING_QUERIES.node) {
      return undefined;
    }
    for (const share of [job, node]) share.blockingQueries += 1;
    try {
      await this.#runPaced(job.queries, async () => undefined, signal);
      const reply = await send();
      return this.#charged(reply, reply.body.length);
    } finally {
      for (const share of [job, node]) share.blockingQueries -= 1;
    }
  }

  /** Reads one file of the job at a time, because its size is only known afterwards. */
  readFile(read: () => Promise<Buffer | undefined>, signal: AbortSignal): Promise<Buffer | undefined> {
    const charged = async (): Promise<Buffer | undefined> => {
      await nextTurn();
      const bytes = await read();
      return this.#charged(bytes, bytes?.length ?? 0);
    };
    return this.#runPaced(this.#job.fileReads, charged, signal);
  }

  async #renderSimple(request: () => RenderRequest, signal: AbortSignal): Promise<RenderReply | undefined> {
    const { renderSimple, turns } = this.#node;
    if (renderSimple === undefined) return undefined;
    await turns.run(this.#job.path, () => nextTurn(), signal);
    return this.#runTimed(async () => renderSimple(request()));
  }

  async #runTimed<T>(render: () => Promise<T>): Promise<T> {
    const { clock } = this.#node;
    const startMs = clock.monotonic();
    const reply = await render();
    const tookMs = clock.monotonic() - startMs;
    this.#time.charge(tookMs);
    this.#job.time.charge(tookMs);
    if (tookMs > SLOW_MS) this.#job.slowUntilMs = clock.monotonic() + SLOW_FOR_MS;
    return reply;
  }

  #runPaced<T>(
    semaphore: FairSemaphore,
    read: () => Promise<T>,
    signal: AbortSignal,
    path: readonly string[] = [this.#id],
  ): Promise<T> {
    const { reads } = this.#job;
    const afterWait = (): Promise<T> => {
      reads.charge(1);
      return reads.wait(signal).then(read);
    };
    return semaphore.run(path, afterWait, signal);
  }

  #charged<T>(result: T, bytes: number): T {
    this.chargeBytes(bytes);
    return result;
  }
}
