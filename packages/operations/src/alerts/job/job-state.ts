// The state of the watcher in a variable, which also says which allocation watches. Any other one stands by.
import type { AllocationListStub, ApiClient, NodeListStub, Variable } from '@steppe/api';
import { createHash } from 'node:crypto';
import type { StateStore } from '../watcher.js';
import { readVariable, STATE_PATH } from './variables.js';

/** A node that is lost with the leader is only unheard for five minutes, in which its allocations keep their status. */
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

  /** A new receiver has not been told anything. */
  async load(signal: AbortSignal): Promise<string | undefined> {
    const items = (await this.#read(signal))?.Items;
    return items?.['receiver'] === this.#receiver ? items['told'] : undefined;
  }

  async save(told: string, signal: AbortSignal): Promise<void> {
    const state = await this.#read(signal);
    if (this.#otherIn(state) !== undefined) throw new Error('another allocation has taken over');
    await this.#write(state, { told, receiver: this.#receiver }, signal);
  }

  /** @throws an `Error` while another allocation watches */
  async takeOver(signal: AbortSignal): Promise<void> {
    const state = await this.#read(signal);
    const other = this.#otherIn(state);
    if (other !== undefined && (await this.#isAlive(other, signal))) throw new Error(`${other} watches`);
    await this.#write(state, {}, signal);
  }

  /** A region that does not answer is no reason to fall silent. */
  async isReplaced(signal: AbortSignal): Promise<boolean> {
    return this.#otherIn(await this.#read(signal).catch(() => undefined)) !== undefined;
  }

  async #isAlive(id: string, signal: AbortSignal): Promise<boolean> {
    const [allocation] = await this.#client.get('/v1/allocations', { prefix: id }, { signal });
    if (allocation === undefined) return false;
    return isRunning(allocation, await this.#client.get('/v1/nodes', { prefix: allocation.NodeID }, { signal }));
  }

  #otherIn(state: Variable | undefined): string | undefined {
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
