// Stores the state of the watcher in a variable. That variable also names the active allocation, and all others stand
// by.
import type { AllocationListStub, ApiClient, NodeListStub, Variable } from '@steppe/api';
import { createHash } from 'node:crypto';
import type { StateStore } from '../watcher.js';
import { readVariable, STATE_PATH } from './variables.js';

/**
 * The node is checked too, because one that is lost together with the leader keeps running allocations for five
 * minutes.
 */
export const isRunning = ({ ClientStatus, NodeID }: AllocationListStub, nodes: readonly NodeListStub[]): boolean =>
  ClientStatus === 'running' && nodes.some(({ ID, Unheard }) => ID === NodeID && Unheard !== true);

export class JobState implements StateStore {
  readonly #client: ApiClient;
  readonly #allocationId: string;
  readonly #receiver: string;

  constructor(client: ApiClient, allocationId: string, webhook: string) {
    this.#client = client;
    this.#allocationId = allocationId;
    this.#receiver = createHash('sha256').update(webhook).digest('hex').slice(0, 8);
  }

  /** Ignores the state of another receiver, because a new receiver must get all open alerts. */
  async load(signal: AbortSignal): Promise<string | undefined> {
    const items = (await this.#read(signal))?.Items;
    return items?.['receiver'] === this.#receiver ? items['told'] : undefined;
  }

  async save(text: string, signal: AbortSignal): Promise<void> {
    const state = await this.#read(signal);
    if (this.#otherWatcherIn(state) !== undefined) throw new Error('another allocation has taken over');
    await this.#write(state, { told: text, receiver: this.#receiver }, signal);
  }

  /** Makes this allocation the active one. Rejects while another active allocation is still running. */
  async takeOver(signal: AbortSignal): Promise<void> {
    const state = await this.#read(signal);
    const other = this.#otherWatcherIn(state);
    if (other !== undefined && (await this.#isAlive(other, signal))) throw new Error(`${other} watches`);
    await this.#write(state, {}, signal);
  }

  /** Resolves to false if the region does not answer, because the watcher must still report that outage. */
  async isReplaced(signal: AbortSignal): Promise<boolean> {
    return this.#otherWatcherIn(await this.#read(signal).catch(() => undefined)) !== undefined;
  }

  async #isAlive(id: string, signal: AbortSignal): Promise<boolean> {
    const [allocation] = await this.#client.get('/v1/allocations', { prefix: id }, { signal });
    if (allocation === undefined) return false;
    return isRunning(allocation, await this.#client.get('/v1/nodes', { prefix: allocation.NodeID }, { signal }));
  }

  #otherWatcherIn(state: Variable | undefined): string | undefined {
    const watcher = state?.Items?.['watcher'];
    return watcher === this.#allocationId ? undefined : watcher;
  }

  #read(signal: AbortSignal): Promise<Variable | undefined> {
    return readVariable(this.#client, STATE_PATH, signal);
  }

  async #write(state: Variable | undefined, items: Record<string, string>, signal: AbortSignal): Promise<void> {
    const Items = { ...state?.Items, ...items, watcher: this.#allocationId };
    await this.#client.put('/v1/var/{path}', { path: STATE_PATH, cas: state?.ModifyIndex ?? 0 }, { Items }, { signal });
  }
}
