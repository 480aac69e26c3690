import type { Allocation, ApiClient } from '@steppe/api';
import { goQuote } from '@steppe/domain';
import { isEnded } from '../alloc/is-ended.js';
import { shownId } from '../format/cells.js';
import type { CliIo } from '../shared/cli-io.js';
import { oneLine } from '../format/control-characters.js';

interface Drained {
  readonly nodeId: string;
  readonly isVerbose: boolean;
}

type DrainOutcome = 'complete' | 'canceled';

/** Reports the progress of a drain, using blocking queries for the node and its allocations. */
export class DrainMonitor {
  readonly #client: ApiClient;
  readonly #io: CliIo;
  readonly #drained: Drained;
  #outcome: DrainOutcome | undefined;
  /** Last reported state of each allocation. */
  readonly #allocs = new Map<string, Allocation>();
  /** Whether allocations still have to stop; `true` until the allocations have been read. */
  #isWorking = true;

  constructor(client: ApiClient, io: CliIo, drained: Drained) {
    this.#client = client;
    this.#io = io;
    this.#drained = drained;
  }

  /** Resolves when the drain has ended and its allocations have stopped, or when it is canceled or interrupted. */
  async run(): Promise<void> {
    const leave = new AbortController();
    const stopListening = this.#io.onInterrupt(() => leave.abort());
    try {
      await Promise.all([this.#followNode(leave), this.#followAllocs(leave)]);
    } catch (error) {
      if (!leave.signal.aborted) throw error;
    } finally {
      leave.abort();
      stopListening();
    }
  }

  async #followNode(leave: AbortController): Promise<void> {
    const { nodeId } = this.#drained;
    const nodes = this.#client.watch('/v1/node/{id}', { id: nodeId }, leave);
    for await (const node of nodes) {
      if (node.Drain) continue;
      this.#outcome = node.LastDrain?.Status === 'canceled' ? 'canceled' : 'complete';
      this.#io.writeOut(`Node ${goQuote(nodeId)} drain ${this.#outcome}\n`);
      break;
    }
    this.#endIfStopped(leave);
  }

  async #followAllocs(leave: AbortController): Promise<void> {
    const asked = { id: this.#drained.nodeId, namespace: '*' };
    const changes = this.#client.watch('/v1/node/{id}/allocations', asked, leave);
    for await (const allocs of changes) {
      for (const alloc of allocs ?? []) this.#tell(alloc);
      this.#isWorking = (allocs ?? []).some(isStopping);
      this.#endIfStopped(leave);
    }
  }

  /** Ends when all allocations have stopped, which may be shortly after the drain has ended. */
  #endIfStopped(leave: AbortController): void {
    if (this.#outcome === undefined || (this.#outcome === 'complete' && this.#isWorking)) return;
    leave.abort();
  }

  #tell(alloc: Allocation): void {
    const before = this.#allocs.get(alloc.ID);
    this.#allocs.set(alloc.ID, alloc);
    const isMigrating = isMarked(alloc) && !isEnded(alloc);
    if (isMigrating && (before === undefined || !isMarked(before))) this.#line(alloc, 'marked for migration');
    if (before === undefined) return;
    if (before.DesiredStatus !== alloc.DesiredStatus && alloc.DesiredStatus !== 'run') this.#line(alloc, 'draining');
    if (before.ClientStatus !== alloc.ClientStatus) {
      this.#line(alloc, `status ${before.ClientStatus} -> ${alloc.ClientStatus}`);
    }
  }

  #line({ ID, Name }: Allocation, what: string): void {
    this.#io.writeOut(`Alloc ${goQuote(shownId(ID, this.#drained.isVerbose))} (${oneLine(Name)}) ${what}\n`);
  }
}

const isMarked = ({ DesiredTransition }: Allocation): boolean => DesiredTransition?.Migrate === true;

const isStopping = (alloc: Allocation): boolean =>
  !isEnded(alloc) && (alloc.DesiredStatus !== 'run' || isMarked(alloc));
