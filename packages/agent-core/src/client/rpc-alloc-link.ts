import type { AllocLink } from '@steppe/client';
import type {
  AllocationIndexes,
  AllocationsQuery,
  AllocReport,
  AssignedAllocation,
  IdentityQuery,
  NodeCredentials,
  SignedIdentity,
} from '@steppe/domain';
import type { RpcClient } from '@steppe/rpc';
import type { Logger } from '@steppe/runtime';
import { isSteppeError } from '@steppe/values';
import { json } from 'node:stream/consumers';
import {
  AllocGetAllocs,
  AllocRead,
  AllocSignIdentities,
  NodeGetClientAllocs,
  NodeUpdateAlloc,
} from '../rpc/cluster-methods.js';
import { AllocationStream, type AllocationsRequest } from './allocation-stream.js';
import { rpcDiskLink } from './rpc-disk-link.js';
import { addressReader } from './read-addresses.js';
import { rpcSlotLink } from './rpc-slot-link.js';
import type { VolumeChanges } from './volume-changes.js';

interface CallOptions {
  readonly signal: AbortSignal;
}

/** Timeout of a call, on top of the wait time of its blocking query. */
const RESPONSE_TIMEOUT_MS = 30_000;

/** Sends a client node's allocation calls to servers by RPC, even if the server runs in the same process. */
export class RpcAllocLink {
  readonly disks: ReturnType<typeof rpcDiskLink>;
  readonly restartSlots: ReturnType<typeof rpcSlotLink>;
  readonly addresses: ReturnType<typeof addressReader>;
  readonly #rpc: RpcClient;
  readonly #logger: Logger;
  readonly #volumes: VolumeChanges | undefined;
  #stream: AllocationStream | undefined;

  constructor(rpc: RpcClient, logger: Logger, volumes?: VolumeChanges) {
    this.disks = rpcDiskLink(rpc);
    this.restartSlots = rpcSlotLink(rpc);
    this.addresses = addressReader(rpc, 'private');
    this.#rpc = rpc;
    this.#logger = logger;
    this.#volumes = volumes;
  }

  async clientAllocs(
    server: string,
    node: NodeCredentials,
    query: AllocationsQuery,
    options: CallOptions,
  ): Promise<AllocationIndexes> {
    const volumes = this.#volumes;
    if (volumes === undefined) return this.#poll(server, node, query, options);
    for (;;) {
      const volumeStamp = volumes.beginPoll();
      const reply = await this.#poll(server, node, { ...query, volumeStamp }, options).catch((error: unknown) => {
        volumes.endPoll(undefined);
        throw error;
      });
      volumes.endPoll(reply.volumeStamp);
      // The caller would take an answer that is only about volumes for a stale one, and pause.
      const isForCaller = query.minIndex === 0 || reply.index > query.minIndex;
      if (isForCaller || (reply.volumeStamp ?? volumeStamp) === volumeStamp) return reply;
    }
  }

  async #poll(
    server: string,
    node: NodeCredentials,
    query: AllocationsQuery,
    { signal }: CallOptions,
  ): Promise<AllocationIndexes> {
    const options = { signal, timeoutMs: query.maxWaitMs + RESPONSE_TIMEOUT_MS };
    const request = { ...proof(node), ...query };
    try {
      const streamed = await this.#readFromStream(server, request, options);
      return streamed ?? (await this.#rpc.call(server, NodeGetClientAllocs, request, options));
    } catch (error) {
      if (query.withChanged !== true || !isSteppeError(error, 'RPC_MESSAGE_TOO_LARGE')) throw error;
      return this.#rpc.call(server, NodeGetClientAllocs, { ...request, withChanged: false }, options);
    }
  }

  async allocations(
    server: string,
    node: NodeCredentials,
    query: Parameters<AllocLink['allocations']>[2],
    { signal }: CallOptions,
  ): Promise<readonly AssignedAllocation[]> {
    const fetched: (readonly AssignedAllocation[])[] = [];
    const fetch = async (ids: readonly string[]): Promise<void> => {
      const request = { ...proof(node), ...query, ids };
      fetched.push((await this.#rpc.call(server, AllocGetAllocs, request, { signal })).allocations);
    };
    const { ids: wanted, ...rest } = query;
    await callInBatches(wanted, fetch, async (allocId) => {
      const request = { ...proof(node), ...rest, allocId };
      const chunks = this.#rpc.stream(server, AllocRead, request, { signal, timeoutMs: RESPONSE_TIMEOUT_MS });
      fetched.push((await json(chunks)) as AssignedAllocation[]);
    });
    return fetched.flat();
  }

  async signIdentities(
    server: string,
    node: NodeCredentials,
    query: IdentityQuery,
    { signal }: CallOptions,
  ): Promise<readonly SignedIdentity[]> {
    const { identities } = await this.#rpc.call(server, AllocSignIdentities, { ...proof(node), ...query }, { signal });
    return identities;
  }

  async updateAllocs(
    server: string,
    node: NodeCredentials,
    reports: readonly AllocReport[],
    { signal, epoch = '' }: CallOptions & { readonly epoch?: string },
  ): Promise<void> {
    const send = (part: readonly AllocReport[]): Promise<unknown> =>
      this.#rpc.call(server, NodeUpdateAlloc, { ...proof(node), reports: part, epoch }, { signal });
    await callInBatches(reports, send, ({ id, clientStatus, clientDescription, health }) => {
      this.#logger.warn('reporting only the status of an allocation: the rest is too large', { alloc_id: id });
      return send([{ id, clientStatus, clientDescription, taskStates: {}, ...(health && { health }) }]);
    });
  }

  /** @returns `undefined` if the query needs a call of its own */
  async #readFromStream(
    server: string,
    request: AllocationsRequest,
    options: CallOptions & { readonly timeoutMs: number },
  ): Promise<AllocationIndexes | undefined> {
    const open = this.#stream;
    const continued = open?.answers(server, request) === true ? await open.next(options.signal) : undefined;
    if (continued !== undefined) return continued;
    open?.close();
    this.#stream = undefined;
    // The first list comes from the leader.
    if (request.minIndex === 0) return undefined;
    this.#stream = new AllocationStream(this.#rpc, server, request, options);
    return this.#stream.next(options.signal);
  }
}

/** Splits a call until its parts fit into messages, so that one large job does not block all others on its node. */
async function callInBatches<Item>(
  items: readonly Item[],
  call: (part: readonly Item[]) => Promise<unknown>,
  onOversized: (item: Item) => Promise<unknown>,
): Promise<void> {
  try {
    await call(items);
  } catch (error) {
    const [first] = items;
    if (first === undefined || !isSteppeError(error, 'RPC_MESSAGE_TOO_LARGE')) throw error;
    if (items.length === 1) {
      await onOversized(first);
      return;
    }
    const half = Math.ceil(items.length / 2);
    await callInBatches(items.slice(0, half), call, onOversized);
    await callInBatches(items.slice(half), call, onOversized);
  }
}

const proof = ({ id, secret }: NodeCredentials) => ({ nodeId: id, secretId: secret.reveal() });
