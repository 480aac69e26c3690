// Nodes recognize every fork of the history, and take nothing else for one.
import { noRegionStore, RegionGuard } from '@steppe/client/internal';
import type { AllocationIndexes, HeartbeatReply } from '@steppe/domain';
import { MAX_TERMS } from '@steppe/domain/internal';
import { NodeRegistry } from '@steppe/region';
import { stampFor, tombstonesOf } from '@steppe/region/internal';
import { silentLogger } from '@steppe/runtime';
import { SeededRandom } from '@steppe/runtime/simulation';
import type { StateSnapshot } from '@steppe/state';
import { ALLOCATIONS } from '@steppe/state/internal';
import { Secret } from '@steppe/values';
import { registrationOf } from '../machine.js';
import type { ModelNode } from '../model-node.js';
import type { Region } from '../region.js';
import { allocationsOn, label } from '../rows.js';
import { expectThat } from './ledger.js';

/** Shows what a model node hears to the guard of a real client. */
class Witness {
  readonly guard = new RegionGuard({ store: noRegionStore, logger: silentLogger });
  /** Of the last state that the node has seen. */
  seenIndex = 0;
  readonly #node: ModelNode;
  readonly #deleted = new Set<string>();
  #listIndex = 0;

  constructor(node: ModelNode) {
    this.#node = node;
    const ignore = (): void => undefined;
    this.guard.attach({
      // A node without data would follow any servers.
      allocationIds: () => ['any'],
      register: ignore,
      onMismatch: ignore,
      onResume: ignore,
    });
  }

  registered(reply: Pick<HeartbeatReply, 'index' | 'region'>): void {
    this.guard.asking();
    this.guard.registered({ heartbeatTtlMs: 1, servers: [], nodeCount: 1, ...reply });
  }

  follow(state: StateSnapshot): void {
    const { id, tasks } = this.#node;
    const list: AllocationIndexes = {
      index: state.tableIndex(ALLOCATIONS),
      allocs: Object.fromEntries(allocationsOn(state, id).map((each) => [each.id, each.allocModifyIndex])),
      deleted: tombstonesOf(state, id, this.#listIndex),
      ...stampFor(state, id),
    };
    if (list.region === undefined) return;
    if (this.seenIndex === 0 || !this.guard.admits(list))
      this.registered({ index: 0, ...stampFor(state, id, MAX_TERMS) });
    expectThat(this.guard.admits(list), 'only a fork makes a node wait', `${id}: ${this.guard.mismatch}`);
    this.guard.advance(list);
    [this.seenIndex, this.#listIndex] = [state.index, list.index];
    for (const each of list.deleted ?? []) this.#deleted.add(each);
    for (const [allocId, { allocation }] of tasks) {
      const isExplained = allocId in list.allocs || this.#deleted.has(allocId);
      expectThat(isExplained, 'no allocation vanishes without an order', label(allocation));
    }
  }
}

/** Follows a run, and then starts servers from one of its commits, as from an older copy of their disk. */
export class Forks {
  readonly #witnesses = new Map<string, Witness>();
  readonly #random: SeededRandom;
  #commits = 0;
  #copy: StateSnapshot | undefined;

  constructor(seed: number) {
    this.#random = new SeededRandom(seed);
  }

  /** Every commit has the same chance to be the one that is copied. */
  didCommit(state: StateSnapshot): void {
    this.#commits += 1;
    if (this.#random.next() * this.#commits < 1) this.#copy = state;
  }

  didSync(node: ModelNode, state: StateSnapshot): void {
    const witness = this.#witnesses.get(node.id) ?? new Witness(node);
    this.#witnesses.set(node.id, witness);
    witness.follow(state);
  }

  async check(region: Region): Promise<void> {
    const copy = this.#copy;
    if (copy === undefined) return;
    const fork = await region.fork(copy);
    for (const [id, witness] of this.#witnesses) {
      const registration = registrationOf(id, {});
      const { index, region: stamp } = await fork.request((server) =>
        server.get(NodeRegistry).register(registration, new Secret(id)),
      );
      // As if the fork had just changed an allocation.
      witness.registered({ index, ...(stamp && { region: { ...stamp, index } }) });
      const waits = witness.guard.mismatch !== undefined;
      expectThat(
        waits === witness.seenIndex > copy.index,
        waits ? 'only a fork makes a node wait' : 'a node recognizes every fork',
        `${id} has seen index ${witness.seenIndex}, and the servers went back to ${copy.index}`,
      );
    }
  }
}
