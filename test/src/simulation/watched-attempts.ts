import type { Allocation } from '@steppe/domain';
import { UnwrittenPlans, type AttemptRequest, type Decided, type TentativeAttempt } from '@steppe/scheduler/internal';
import { StateSnapshot, type RowIndexes, type Table } from '@steppe/state';
import { ALLOCATIONS } from '@steppe/state/internal';

/** What the scheduler was shown for an attempt at a small plan. */
export interface Sight {
  readonly index: number;
  readonly unwritten: readonly Allocation[];
  readonly isHindered: boolean;
  /** The new allocations of the attempt. Two deliveries of an evaluation can overlap, so only these identify its plan. */
  readonly added: readonly Allocation[];
}

export class WatchedAttempts extends UnwrittenPlans {
  readonly #didSee: (sight: Sight) => void;

  constructor(didSee: (sight: Sight) => void) {
    super();
    this.#didSee = didSee;
  }

  override decide<T extends TentativeAttempt>(request: AttemptRequest<T>): Promise<Decided<T>> {
    return super.decide({
      ...request,
      make: (state, byNode) => {
        const attempt = request.make(state, byNode);
        const unwritten = [...byNode.values()].flat();
        this.#didSee({ index: state.index, unwritten, isHindered: attempt.isHindered, added: attempt.added });
        return attempt;
      },
    });
  }
}

/** A state in which the allocations of unwritten plans are on their nodes, and those whose place they take are stopping. */
export class StateWithUnwritten extends StateSnapshot {
  readonly #unwritten: readonly Allocation[];
  readonly #stopped: readonly string[];

  constructor(state: StateSnapshot, unwritten: readonly Allocation[], stopped: readonly string[]) {
    super(state.index, new Map([...state.tables()].map((each) => [each.table.name, each])));
    this.#stopped = stopped;
    this.#unwritten = unwritten.filter(({ id }) => state.get(ALLOCATIONS, id) === undefined);
  }

  override find<Row extends RowIndexes>(table: Table<Row>, index: string, value: string): Iterable<Row> {
    if (table.name !== ALLOCATIONS.name || index !== 'node') return super.find(table, index, value);
    const stored: readonly RowIndexes[] = Array.from(super.find(ALLOCATIONS, index, value), (each) =>
      this.#stopped.includes(each.id) ? { ...each, desiredStatus: 'stop' } : each,
    );
    return [...stored, ...this.#unwritten.filter(({ nodeId }) => nodeId === value)] as Row[];
  }
}
