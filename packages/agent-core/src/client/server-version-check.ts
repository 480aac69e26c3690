import { UNNAMED_VERSION, versionRefusal } from '@steppe/domain/internal';
import type { RpcClient } from '@steppe/rpc';
import type { Logger } from '@steppe/runtime';
import { isSteppeError } from '@steppe/values';
import type { NodeProof } from '../rpc/node-request.js';
import { NodeGetRestartLosses } from '../rpc/planned-restart-methods.js';

const TIMEOUT_MS = 3_000;

/**
 * Finds out whether the servers of a node are too old. Their handshake and their replies name no version, so it calls
 * a method without effects that 0.6.0 has added, and that both the server and its leader must know.
 */
export class ServerVersionCheck {
  readonly #rpc: Pick<RpcClient, 'call'>;
  readonly #logger: Logger;
  #refusal: string | undefined;

  constructor(rpc: Pick<RpcClient, 'call'>, logger: Logger) {
    this.#rpc = rpc;
    this.#logger = logger;
  }

  /** Why the node takes no new allocations. It goes on sending heartbeats, because it would otherwise lose its tasks. */
  get refusal(): string | undefined {
    return this.#refusal;
  }

  /** Never rejects. Without an answer, the last verdict stays. */
  async check(server: string, proof: NodeProof, signal: AbortSignal | undefined): Promise<void> {
    const request = { ...proof, sinceIndex: Number.MAX_SAFE_INTEGER };
    try {
      await this.#rpc.call(server, NodeGetRestartLosses, request, { timeoutMs: TIMEOUT_MS, ...(signal && { signal }) });
      this.#refusal = undefined;
    } catch (error) {
      if (this.#refusal !== undefined || !isSteppeError(error, 'RPC_METHOD_UNKNOWN')) return;
      this.#refusal = versionRefusal(`The server ${server} or its leader`, UNNAMED_VERSION);
      this.#logger.error('the node keeps its tasks, but takes no new allocations', { error: this.#refusal });
    }
  }
}
