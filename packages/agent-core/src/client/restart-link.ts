import type { NodeAccess, RestartLink } from '@steppe/domain/internal';
import { Http2RpcClient, type RpcClient, type RpcMethod } from '@steppe/rpc';
import { noMetrics, silentLogger, SystemClock, SystemRandom } from '@steppe/runtime';
import { errorMessage, isSteppeError } from '@steppe/values';
import type { NodeProof } from '../rpc/node-request.js';
import { NodeAnnounceRestart, NodeGetRestartLosses } from '../rpc/planned-restart-methods.js';
import { proofOf, type ShutdownDrainDeps } from './shutdown-drain.js';

/** This timeout exceeds the RPC hold timeout, which is how long a server waits for a leader. */
const CALL_TIMEOUT_MS = 7_000;

/**
 * Calls all servers in parallel, so that a server that is down does not delay a restart.
 * @throws the error of a server that was reached, if there is one
 */
async function callAny<Request, Reply>(
  method: RpcMethod<Request, Reply>,
  request: Request,
  { servers, rpc }: { readonly servers: readonly string[]; readonly rpc: Pick<RpcClient, 'call'> },
): Promise<Reply> {
  const others = new AbortController();
  const options = { signal: others.signal, timeoutMs: CALL_TIMEOUT_MS };
  try {
    return await Promise.any(servers.map(async (server) => rpc.call(server, method, request, options)));
  } catch (error) {
    const errors: readonly unknown[] = error instanceof AggregateError ? error.errors : [error];
    throw (
      errors.find((each) => !isSteppeError(each, 'RPC_UNREACHABLE')) ?? errors[0] ?? new Error('no servers are known')
    );
  } finally {
    others.abort();
  }
}

async function callAsNode<Request, Reply>(
  { nodeId, secretId, region, servers, tls }: NodeAccess,
  method: RpcMethod<NodeProof & Request, Reply>,
  request: Request,
): Promise<Reply> {
  const rpc = new Http2RpcClient(
    {},
    {
      self: () => ({ role: 'client', region, id: nodeId }),
      security: { tls: () => ({ ...tls, verifyServerHostname: true }) },
      clock: new SystemClock(),
      random: new SystemRandom(),
      logger: silentLogger,
      metrics: noMetrics,
    },
  );
  try {
    return await callAny(method, { nodeId, secretId, ...request }, { servers, rpc });
  } finally {
    await rpc.stop();
  }
}

/** The link to the servers for commands that restart a client. It bypasses the running agent, which may hang. */
export const RESTART_LINK: RestartLink = {
  announce: (node) => callAsNode(node, NodeAnnounceRestart, {}),
  findLosses: (node, sinceIndex) => callAsNode(node, NodeGetRestartLosses, { sinceIndex }),
};

/** Notifies the servers before the agent pauses, or before its service manager restarts it. */
export class RestartAnnouncer {
  readonly #deps: Omit<ShutdownDrainDeps, 'clock'>;

  constructor(deps: Omit<ShutdownDrainDeps, 'clock'>) {
    this.#deps = deps;
  }

  /**
   * Announces a pause.
   * @returns how long the servers will wait, in milliseconds
   * @throws if the servers cannot be asked
   */
  async announcePause(): Promise<number> {
    const { client, rpc } = this.#deps;
    const heldBack = client.heldBack();
    if (heldBack !== undefined) throw new Error(heldBack);
    const request = { ...proofOf(client), isPause: true };
    return (await callAny(NodeAnnounceRestart, request, { servers: client.servers(), rpc })).waitMs;
  }

  /** Announces a restart. Never rejects. */
  async announce(): Promise<void> {
    const { client, rpc, logger } = this.#deps;
    // A copy of a machine must not announce a restart in the name of the original.
    if (client.heldBack() !== undefined) return;
    try {
      const { waitMs } = await callAny(NodeAnnounceRestart, proofOf(client), { servers: client.servers(), rpc });
      logger.info('told the servers of the restart', { wait_ms: waitMs });
    } catch (error) {
      logger.warn('failed to tell the servers of the restart', { error: errorMessage(error) });
    }
  }
}
