import type { Allocation } from '@steppe/domain';
import { UnwrittenPlans, type AttemptRequest, type Decided, type TentativeAttempt } from '@steppe/scheduler/internal';
import { ALLOCATIONS, StateSnapshot, type RowIndexes, type Table } from '@steppe/state';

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

/** A state in which the allocations of unwritten plans are on their nodes. */
export class StateWithUnwritten extends StateSnapshot {
  readonly #unwritten: readonly Allocation[];

  constructor(state: StateSnapshot, unwritten: readonly Allocation[]) {
    super(state.index, new Map([...state.tables()].map((each) => [each.table.name, each])));
    this.#unwritten = unwritten.filter(({ id }) => state.get(ALLOCATIONS, id) === undefined);
  }

  override find<Row extends RowIndexes>(table: Table<Row>, index: string, value: string): Iterable<Row> {
    const stored = super.find(table, index, value);
    if (table.name !== ALLOCATIONS.name || index !== 'node') return stored;
    return [...stored, ...this.#unwritten.filter(({ nodeId }) => nodeId === value)] as Row[];
  }
}
