import { UNNAMED_VERSION, versionRefusal } from '@steppe/domain/internal';
import type { RpcClient } from '@steppe/rpc';
import type { Logger } from '@steppe/runtime';
import { isSteppeError } from '@steppe/values';
import type { NodeProof } from '../rpc/node-request.js';
import { NodeGetRestartLosses } from '../rpc/planned-restart-methods.js';

const TIMEOUT_MS = 3_000;

/**
 * Checks whether the servers of a node are too old. Neither their handshake nor their replies name a version, so the
 * check calls a method without side effects that exists since 0.6.0. Both the server and its leader must know that
 * method.
 */
export class ServerVersionCheck {
  readonly #rpc: Pick<RpcClient, 'call'>;
  readonly #logger: Logger;
  #refusal: string | undefined;

  constructor(rpc: Pick<RpcClient, 'call'>, logger: Logger) {
    this.#rpc = rpc;
    this.#logger = logger;
  }

  /**
   * Why the node takes no new allocations. The node keeps sending heartbeats, because it would otherwise lose its
   * tasks.
   */
  get refusal(): string | undefined {
    return this.#refusal;
  }

  /** Checks one server, and keeps the previous result if the server does not answer. Never rejects. */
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
