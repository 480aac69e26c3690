import type { NodeRegistration } from '@steppe/domain';
import { defineRpcMethod, Http2RpcClient } from '@steppe/rpc';
import { noMetrics, silentLogger, SystemClock, SystemRandom } from '@steppe/runtime';
import { RegisterHistory } from '@steppe/testing';
import { errorMessage, isSteppeError, Secret } from '@steppe/values';
import { randomUUID } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import * as v from 'valibot';
import { CLUSTER_KEY } from '../kit/agent-config.js';
import { get } from '../kit/requests.js';
import { madeUpNode } from './made-up-node.js';

const NodeRegister = defineRpcMethod<
  { readonly node: NodeRegistration; readonly secretId: string },
  { readonly index: number }
>('Node.Register', { callers: ['server', 'client'], schema: v.any() });

/** Time limit for one registration, in milliseconds. */
const WRITE_DEADLINE_MS = 60_000;

export interface Attempt {
  readonly nodeId: string;
  /** Host of the server that received the request. */
  readonly server: string;
  /** `undefined` if the write was acknowledged. */
  readonly failure: { readonly code: string; readonly message: string } | undefined;
}

/** Error codes that guarantee that nothing was written. */
const REFUSED = new Set(['NO_LEADER', 'STATE_NOT_LEADER', 'STATE_DEPOSED', 'STATE_CONFLICT']);
const PAUSE_MS = 150;

/**
 * Registers nodes with servers over RPC, like client agents do, with leaders and with servers that forward the request.
 * Most nodes are new; a few are registered repeatedly with new names and read back, and the results are recorded.
 */
export class NodeWriter {
  readonly attempts: Attempt[] = [];
  /** Names of the repeatedly registered nodes; empty until the first registration. */
  readonly history = new RegisterHistory<string>('', (error) =>
    isSteppeError(error) && REFUSED.has(error.code) ? 'nothing' : 'unknown',
  );
  readonly #known = [randomUUID(), randomUUID(), randomUUID()];
  readonly #secret = randomUUID();
  readonly #rpc = new Http2RpcClient(
    { dialTimeoutMs: WRITE_DEADLINE_MS },
    {
      self: () => ({ role: 'client', region: 'one', id: '' }),
      security: { clusterKeys: () => [new Secret(CLUSTER_KEY)] },
      clock: new SystemClock(),
      random: new SystemRandom(),
      logger: silentLogger,
      metrics: noMetrics,
    },
  );
  readonly #over = new AbortController();
  readonly #loops: Promise<void>[] = [];
  #names = 0;

  /** Ids of the nodes whose registration was acknowledged. */
  get acknowledged(): readonly string[] {
    return this.attempts.filter(({ failure }) => failure === undefined).map(({ nodeId }) => nodeId);
  }

  /** Registers a new node with a server. Never rejects. */
  async write(host: string): Promise<Attempt> {
    const nodeId = randomUUID();
    const failure = await this.#register(host, nodeId, 'new').then(
      () => undefined,
      (error: unknown) => ({ code: isSteppeError(error) ? error.code : 'none', message: errorMessage(error) }),
    );
    const attempt = { nodeId, server: host, failure };
    this.attempts.push(attempt);
    return attempt;
  }

  /** Writes and reads in turn on each of the servers until {@link stop} is called. */
  run(hosts: readonly string[]): void {
    for (const host of hosts) {
      this.#repeat(() => this.write(host));
      this.#repeat((id) => {
        const name = `n${(this.#names += 1)}`;
        return this.history.write(id, name, () => this.#register(host, id, name));
      });
      this.#repeat((id) => this.history.read(id, () => this.#fetchName(host, id)));
    }
  }

  /** Resolves when every attempt has a result. */
  async stop(): Promise<void> {
    this.#over.abort();
    await Promise.all(this.#loops);
    await this.#rpc.stop();
  }

  #repeat(work: (nodeId: string) => Promise<unknown>): void {
    const loop = async (): Promise<void> => {
      for (let round = 0; !this.#over.signal.aborted; round += 1) {
        await work(this.#known[round % this.#known.length] ?? '');
        await pause(PAUSE_MS);
      }
    };
    this.#loops.push(loop());
  }

  #register(host: string, id: string, name: string): Promise<unknown> {
    const request = { node: madeUpNode(id, { name }), secretId: this.#secret };
    return this.#rpc.call(`${host}:4647`, NodeRegister, request, { timeoutMs: WRITE_DEADLINE_MS });
  }

  /** Reads without `stale`: the server forwards the request to the leader. */
  async #fetchName(host: string, id: string): Promise<string> {
    const { status, text } = await get(`http://${host}:4646/v1/node/${id}`);
    if (status === 404) return '';
    if (status !== 200) throw new Error(text);
    return (JSON.parse(text) as { Name: string }).Name;
  }
}
