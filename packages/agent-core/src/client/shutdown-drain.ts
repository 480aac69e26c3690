import type { ClientRuntime } from '@steppe/client';
import type { DrainSettings } from '@steppe/config/internal';
import { isEvictionRefusal, type DrainStatus } from '@steppe/domain/internal';
import type { RpcClient, RpcMethod } from '@steppe/rpc';
import { sleep, type Clock, type Logger } from '@steppe/runtime';
import { AbortScope } from '@steppe/runtime/internal';
import { errorMessage, isSteppeError } from '@steppe/values';
import { formatDurationMs } from '@steppe/values/internal';
import type { NodeProof } from '../rpc/node-request.js';
import { MAX_DRAIN_DEADLINE_MS, NodeDrainSelf, NodeGetDrain } from '../rpc/drain-methods.js';

export interface ShutdownDrainOptions extends DrainSettings {
  /** How long tasks may take to end after the deadline. */
  readonly maxKillTimeoutMs: number;
}

export interface ShutdownDrainDeps {
  readonly client: Pick<ClientRuntime, 'nodeId' | 'nodeSecret' | 'servers' | 'heldBack'>;
  readonly rpc: Pick<RpcClient, 'call'>;
  readonly clock: Clock;
  readonly logger: Logger;
}

const POLL_MS = 500;
/** Longer than the RPC hold timeout, for which a server waits for a leader. */
const CALL_TIMEOUT_MS = 7_000;
/** How long the servers may be unreachable; long enough for a leader election. */
const UNREACHABLE_MS = 15_000;
/** Time for the servers to stop the allocations, and for the node's final updates. */
const GRACE_MS = 5_000;

/** Implements `drain_on_shutdown`: asks the servers to drain this node, and waits until they have. */
export class ShutdownDrain {
  /** The longest time that {@link run} takes, milliseconds. */
  readonly timeoutMs: number;
  readonly #options: ShutdownDrainOptions;
  readonly #deps: ShutdownDrainDeps;

  constructor(options: ShutdownDrainOptions, deps: ShutdownDrainDeps) {
    this.#options = { ...options, deadlineMs: Math.min(Math.ceil(options.deadlineMs), MAX_DRAIN_DEADLINE_MS) };
    this.#deps = deps;
    this.timeoutMs = (this.#options.deadlineMs || MAX_DRAIN_DEADLINE_MS) + options.maxKillTimeoutMs + GRACE_MS;
  }

  /** Never rejects. @returns whether the node was drained */
  async run({ signal: canceled }: { readonly signal: AbortSignal }): Promise<boolean> {
    const { clock, logger } = this.#deps;
    const { deadlineMs, force, ignoreSystemJobs } = this.#options;
    logger.info('draining the node before shutdown', {
      deadline: deadlineMs === 0 ? 'none' : formatDurationMs(deadlineMs),
      force,
      ignore_system_jobs: ignoreSystemJobs,
    });
    const { timeoutMs } = this;
    const expired = (): Error => new Error(`not finished within ${formatDurationMs(timeoutMs)}`);
    const scope = new AbortScope({ clock, timeoutMs, signals: [canceled], reason: expired });
    const { signal } = scope;
    try {
      await drainSelf({ deadlineMs: force ? -1 : deadlineMs, ignoreSystemJobs }, signal, this.#deps);
      logger.info('node drained; it stays ineligible until "node eligibility -enable"');
      return true;
    } catch (error) {
      const reason: unknown = signal.aborted ? signal.reason : error;
      logger.error('failed to drain the node before shutdown', { error: errorMessage(reason) });
      return false;
    } finally {
      scope.release();
    }
  }
}

export const proofOf = (client: ShutdownDrainDeps['client']): NodeProof => ({
  nodeId: client.nodeId,
  secretId: client.nodeSecret.reveal(),
});

/** Asks the servers to drain this node, and waits until they have. */
export async function drainSelf(
  spec: { readonly deadlineMs: number; readonly ignoreSystemJobs: boolean; readonly isLeaving?: boolean },
  signal: AbortSignal,
  deps: ShutdownDrainDeps,
): Promise<void> {
  const { client, clock } = deps;
  const proof = proofOf(client);
  await callServers(NodeDrainSelf, { ...proof, ...spec }, signal, deps);
  let status: DrainStatus = 'draining';
  while (status === 'draining') {
    await sleep(clock, POLL_MS, { signal });
    ({ status } = await callServers(NodeGetDrain, proof, signal, deps));
  }
  if (status !== 'complete') throw new Error('the drain was canceled');
}

/** Tries the servers in turn, until one responds or none has for {@link UNREACHABLE_MS}. */
export async function callServers<Request, Reply>(
  method: RpcMethod<Request, Reply>,
  request: Request,
  signal: AbortSignal,
  { client, rpc, clock }: ShutdownDrainDeps,
): Promise<Reply> {
  const giveUpAtMs = clock.monotonic() + UNREACHABLE_MS;
  for (;;) {
    // A copy would drain the original.
    const heldBack = client.heldBack();
    if (heldBack !== undefined) throw new Error(heldBack);
    const errors: unknown[] = [];
    for (const server of client.servers()) {
      try {
        return await rpc.call(server, method, request, { signal, timeoutMs: CALL_TIMEOUT_MS });
      } catch (error) {
        if (signal.aborted || isPermanent(error)) throw error;
        errors.push(error);
      }
    }
    if (clock.monotonic() >= giveUpAtMs) {
      const cause = errors.length === 0 ? 'no servers are known' : errorMessage(errors.at(-1));
      throw new Error(`no server has responded for ${formatDurationMs(UNREACHABLE_MS)}: ${cause}`);
    }
    await sleep(clock, POLL_MS, { signal });
  }
}

const isPermanent = (error: unknown): boolean =>
  isSteppeError(error, 'NODE_NOT_FOUND') ||
  isSteppeError(error, 'NODE_SECRET_MISMATCH') ||
  isEvictionRefusal(errorMessage(error));
