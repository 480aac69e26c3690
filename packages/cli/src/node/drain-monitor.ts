import type { Allocation, ApiClient, NodeEvent } from '@steppe/api';
import { goQuote } from '@steppe/values';
import { oneLine } from '@steppe/values/internal';
import { isClientTerminal } from '../alloc/alloc-state.js';
import { displayId } from '../format/cells.js';
import type { CliIo } from '../shared/cli-io.js';

interface DrainOptions {
  readonly nodeId: string;
  readonly isVerbose: boolean;
}

type DrainOutcome = 'complete' | 'canceled';

/** Reports the progress of a drain, using blocking queries for the node and its allocations. */
export class DrainMonitor {
  readonly #client: ApiClient;
  readonly #io: CliIo;
  readonly #options: DrainOptions;
  #outcome: DrainOutcome | undefined;
  /** Last reported state of each allocation. */
  readonly #allocs = new Map<string, Allocation>();
  /** The messages of the node events that have already been handled. */
  readonly #handledEvents = new Set<string>();
  /** Whether allocations still have to stop; `true` until the allocations have been read. */
  #hasStoppingAllocs = true;

  constructor(client: ApiClient, io: CliIo, options: DrainOptions) {
    this.#client = client;
    this.#io = io;
    this.#options = options;
  }

  /** Resolves when the drain has ended and its allocations have stopped, or when it is canceled or interrupted. */
  async run(): Promise<void> {
    const controller = new AbortController();
    const stopListening = this.#io.onInterrupt(() => controller.abort());
    try {
      await Promise.all([this.#followNode(controller), this.#followAllocs(controller)]);
    } catch (error) {
      if (!controller.signal.aborted) throw error;
    } finally {
      controller.abort();
      stopListening();
    }
  }

  async #followNode(controller: AbortController): Promise<void> {
    const { nodeId } = this.#options;
    const nodes = this.#client.watch('/v1/node/{id}', { id: nodeId }, controller);
    for await (const node of nodes) {
      const events = node.Events ?? [];
      // Events before the last start of a drain belong to earlier drains.
      const start = events.findLastIndex(({ Message }) => Message === 'Node drain strategy set');
      for (const event of events.slice(start + 1)) this.#printEvent(event);
      if (node.Drain) continue;
      this.#outcome = node.LastDrain?.Status === 'canceled' ? 'canceled' : 'complete';
      this.#io.writeOut(`Node ${goQuote(nodeId)} drain ${this.#outcome}\n`);
      break;
    }
    this.#endIfStopped(controller);
  }

  /** Prints an event, once, if it says why the drain waits or which allocation has no healthy replacement. */
  #printEvent({ Subsystem, Message, Details }: NodeEvent): void {
    if (Subsystem !== 'Drain' || this.#handledEvents.has(Message)) return;
    this.#handledEvents.add(Message);
    if (Details?.['waits_for'] !== undefined) this.#io.writeOut(`${oneLine(Message)}\n`);
    else if ((Details?.['unhealthy_alloc'] ?? Details?.['unreplaced_alloc']) !== undefined)
      this.#io.writeError(`Warning: ${oneLine(Message)}\n`);
  }

  async #followAllocs(controller: AbortController): Promise<void> {
    const parameters = { id: this.#options.nodeId, namespace: '*' };
    const changes = this.#client.watch('/v1/node/{id}/allocations', parameters, controller);
    for await (const allocs of changes) {
      for (const alloc of allocs ?? []) this.#report(alloc);
      this.#hasStoppingAllocs = (allocs ?? []).some(isStopping);
      this.#endIfStopped(controller);
    }
  }

  /** Ends when all allocations have stopped, which may be shortly after the drain has ended. */
  #endIfStopped(controller: AbortController): void {
    if (this.#outcome === undefined || (this.#outcome === 'complete' && this.#hasStoppingAllocs)) return;
    controller.abort();
  }

  #report(alloc: Allocation): void {
    const before = this.#allocs.get(alloc.ID);
    this.#allocs.set(alloc.ID, alloc);
    const isMigrating = isMarked(alloc) && !isClientTerminal(alloc);
    if (isMigrating && (before === undefined || !isMarked(before))) this.#writeLine(alloc, 'marked for migration');
    if (before === undefined) return;
    if (before.DesiredStatus !== alloc.DesiredStatus && alloc.DesiredStatus !== 'run')
      this.#writeLine(alloc, 'draining');
    if (before.ClientStatus !== alloc.ClientStatus) {
      this.#writeLine(alloc, `status ${before.ClientStatus} -> ${alloc.ClientStatus}`);
    }
  }

  #writeLine({ ID, Name }: Allocation, what: string): void {
    this.#io.writeOut(`Alloc ${goQuote(displayId(ID, this.#options.isVerbose))} (${oneLine(Name)}) ${what}\n`);
  }
}

const isMarked = ({ DesiredTransition }: Allocation): boolean => DesiredTransition?.Migrate === true;

const isStopping = (alloc: Allocation): boolean =>
  !isClientTerminal(alloc) && (alloc.DesiredStatus !== 'run' || isMarked(alloc));
