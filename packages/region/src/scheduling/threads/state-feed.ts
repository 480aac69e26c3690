import type { Allocation } from '@steppe/domain';
import { sleep, type Clock } from '@steppe/runtime';
import type { Commit, StateSnapshot } from '@steppe/state';
import { ALLOCATIONS, CSI_VOLUMES, csiVolumeKey, imagePieces } from '@steppe/state/internal';
import { csiPlacements } from './csi-placements.js';
import { addedOccupants, occupancyChange } from './occupants.js';
import { SCHEDULING_TABLES, schedulingCommit } from './scheduling-tables.js';
import type { ToThread } from './thread-messages.js';

export interface StateFeedDeps {
  readonly send: (message: ToThread) => void;
  readonly clock: Clock;
}

/** Rows prepared at once, which takes a few milliseconds. */
const ROWS_PER_PIECE = 200;
const OCCUPANTS_PER_PIECE = 500;
/** Maximum number of commits that wait for the next message. */
const MAX_BUFFERED = 100;

/** Commits that the thread has not received yet. */
interface Backlog {
  readonly before: StateSnapshot;
  after: StateSnapshot;
  readonly allocationIds: Set<string>;
  readonly csiVolumeKeys: Set<string>;
  /** Limited to the copied tables. */
  readonly commits: Commit[];
  /** Also counts the commits to other tables, because `before` keeps their old rows in memory. */
  length: number;
}

/**
 * Keeps the nodes and the occupancy of one thread current, and sends it messages in order. Changes wait for the next
 * message, so that an idle thread does not wake up for each. A complete state is sent in pieces, each in its own event
 * loop turn; later messages are held back until it is complete.
 */
export class StateFeed {
  readonly #deps: StateFeedDeps;
  /** Messages held back while a state is being sent. */
  #held: ToThread[] | undefined;
  /** `undefined` before the first state. */
  #backlog: Backlog | undefined;

  constructor(deps: StateFeedDeps) {
    this.#deps = deps;
  }

  /** Sends a message, after all changes so far. */
  post(message: ToThread): void {
    this.#flush();
    this.#send(message);
  }

  /** @param after - the state that results from the commit */
  didCommit(commit: Commit, after: StateSnapshot): void {
    const backlog = this.#backlog;
    if (backlog === undefined) return;
    const copied = schedulingCommit(commit);
    if (copied !== undefined) backlog.commits.push(copied);
    for (const { table, key } of commit.mutations) {
      if (table === ALLOCATIONS.name) backlog.allocationIds.add(key);
      else if (table === CSI_VOLUMES.name) backlog.csiVolumeKeys.add(key);
    }
    backlog.after = after;
    backlog.length += 1;
    if (backlog.length >= MAX_BUFFERED || backlog.allocationIds.size >= OCCUPANTS_PER_PIECE) this.#flush();
  }

  /**
   * Sends a complete state. Replaces a state that is still being sent, and the changes after it, because this one is
   * newer.
   */
  async load(snapshot: StateSnapshot): Promise<void> {
    const { send, clock } = this.#deps;
    const held = this.#held?.filter(({ kind }) => kind !== 'commit' && kind !== 'occupancy' && kind !== 'csi') ?? [];
    this.#held = held;
    this.#backlog = emptyBacklog(snapshot);
    send({ kind: 'load' });
    for (const message of statePieces(snapshot)) {
      send(message);
      await sleep(clock, 0);
      if (this.#held !== held) return;
    }
    send({ kind: 'loaded', index: snapshot.index });
    this.#held = undefined;
    for (const message of held) send(message);
  }

  /** Stops sending, because the thread has ended. */
  end(): void {
    this.#held = [];
    this.#backlog = undefined;
  }

  #flush(): void {
    if (this.#backlog === undefined || this.#backlog.length === 0) return;
    const { before, after, allocationIds, csiVolumeKeys, commits } = this.#backlog;
    this.#backlog = emptyBacklog(after);
    for (const commit of commits) this.#send({ kind: 'commit', commit });
    if (csiVolumeKeys.size > 0) this.#send({ kind: 'csi', volumes: csiPlacements(csiVolumeKeys, after) });
    const change = occupancyChange(allocationIds, before, after);
    if (change.put.length + change.deleted.length > 0) this.#send({ kind: 'occupancy', change });
  }

  #send(message: ToThread): void {
    if (this.#held === undefined) this.#deps.send(message);
    else this.#held.push(message);
  }
}

const emptyBacklog = (snapshot: StateSnapshot): Backlog => ({
  before: snapshot,
  after: snapshot,
  allocationIds: new Set(),
  csiVolumeKeys: new Set(),
  commits: [],
  length: 0,
});

function* statePieces(snapshot: StateSnapshot): Generator<ToThread> {
  for (const piece of imagePieces(snapshot, { tables: SCHEDULING_TABLES, rows: ROWS_PER_PIECE })) {
    yield { kind: 'piece', piece };
  }
  const keys = snapshot.rows(CSI_VOLUMES).map(({ namespace, id }) => csiVolumeKey(namespace, id));
  while (keys.length > 0) yield { kind: 'csi', volumes: csiPlacements(keys.splice(-ROWS_PER_PIECE), snapshot) };
  const rows: Allocation[] = [];
  // Ordered by job, so that a piece needs few outlines.
  for (const allocation of snapshot.ordered(ALLOCATIONS, 'job')) {
    if (rows.push(allocation) < OCCUPANTS_PER_PIECE) continue;
    yield { kind: 'occupancy', change: addedOccupants(rows.splice(0), snapshot) };
  }
  if (rows.length > 0) yield { kind: 'occupancy', change: addedOccupants(rows, snapshot) };
}
