import type { ClientRuntime } from '@steppe/client';
import { rpcStreamEndpoint, type RpcContribution, type RpcEndpoint } from '@steppe/rpc';
import type { Phase, Startable } from '@steppe/runtime';
import { DiskSend } from '../rpc/disk-methods.js';

/** Sends the ephemeral disks of this node to servers, and delays a shutdown until replacements have fetched theirs. */
export class DiskSender implements RpcContribution, Startable {
  readonly name = 'disk-sender';
  /** Stops first, while the node is still connected. */
  readonly phase: Phase = 'listen';
  readonly stopTimeoutMs = 300_000;
  readonly endpoints: readonly RpcEndpoint[];
  readonly #client: ClientRuntime;

  constructor(client: ClientRuntime) {
    this.#client = client;
    this.endpoints = [rpcStreamEndpoint(DiskSend, (order) => client.exportDisk(order))];
  }

  start(): Promise<void> {
    return Promise.resolve();
  }

  async stop(options: { readonly signal: AbortSignal }): Promise<void> {
    await this.#client.deliverDisks(options);
  }
}
