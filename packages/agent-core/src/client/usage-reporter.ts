import type { ClientRuntime } from '@steppe/client';
import type { UsageSampler } from '@steppe/client/internal';
import { USAGE_INTERVAL_MS, type UsageReport } from '@steppe/domain/internal';
import { MAX_REPORTED_ALLOCATIONS } from '@steppe/domain/schema/internal';
import type { RpcClient } from '@steppe/rpc';
import type { Logger, Phase, Startable } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import { NodeReportUsage } from '../rpc/usage-methods.js';

export interface UsageReporterDeps {
  readonly client: Pick<ClientRuntime, 'nodeId' | 'nodeSecret' | 'servers' | 'pendingRegistration'>;
  readonly sampler: Pick<UsageSampler, 'run'>;
  readonly rpc: Pick<RpcClient, 'call'>;
  readonly logger: Logger;
}

/** Ends before the next sample. */
const TIMEOUT_MS = 10_000;

/** Runs the sampler, and sends its samples to the leader. A lost report is not repeated: the next one replaces it. */
export class UsageReporter implements Startable {
  readonly name = 'usage-reporter';
  /** After the client has restored its allocations, which the first sample would otherwise miss. */
  readonly phase: Phase = 'listen';
  readonly #deps: UsageReporterDeps;
  readonly #stopped = new AbortController();
  #samplesToSkip = 0;

  constructor(deps: UsageReporterDeps) {
    this.#deps = deps;
  }

  async start(): Promise<void> {
    void this.#deps.sampler.run((report) => void this.#send(report), { signal: this.#stopped.signal });
  }

  async stop(): Promise<void> {
    this.#stopped.abort(new Error('the client is stopping'));
  }

  async #send({ host, allocations }: UsageReport): Promise<void> {
    const { client, rpc, logger } = this.#deps;
    const { signal } = this.#stopped;
    const [server] = client.servers();
    this.#samplesToSkip -= 1;
    if (this.#samplesToSkip >= 0 || server === undefined || client.pendingRegistration() !== undefined) return;
    const proof = { nodeId: client.nodeId, secretId: client.nodeSecret.reveal() };
    const report = { ...proof, host, allocations: allocations.slice(0, MAX_REPORTED_ALLOCATIONS) };
    try {
      const { intervalMs } = await rpc.call(server, NodeReportUsage, report, { signal, timeoutMs: TIMEOUT_MS });
      this.#pause(intervalMs);
    } catch (error) {
      // Heartbeats already warn about servers that do not answer.
      if (!signal.aborted) logger.debug('failed to report resource usage', { error: errorMessage(error) });
    }
  }

  #pause(intervalMs: number): void {
    this.#samplesToSkip = Math.round(intervalMs / USAGE_INTERVAL_MS) - 1;
  }
}
