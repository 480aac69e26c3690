import type { Node, NodeRegistration } from '@steppe/domain';
import { COPY_NOTICE, COPY_REFUSAL, type MachineClaim } from '@steppe/domain/internal';
import type { Clock } from '@steppe/runtime';
import type { StateReader, StateTransaction } from '@steppe/state';
import { NODE_SECRETS, NODES } from '@steppe/state/internal';
import { shorten, SteppeError } from '@steppe/values';

/** The machine that this leader has last accepted as a node. Times are monotonic milliseconds. */
interface Holder {
  /** `undefined` for an agent of an earlier release. */
  readonly machine: string | undefined;
  readonly lastSeenMs: number;
  /** When its next heartbeat is due. */
  readonly dueMs: number;
  readonly copy?: { readonly place: string; readonly lastSeenMs: number };
}

/** Longer than a copy waits between its attempts. */
const COPY_NOTICE_MS = 40_000;
/** How late a heartbeat of a living machine may be. */
const LATE_MS = 2_000;

/** Lets one machine at a time run as a node. A copy of its disk has the same secret, so only time tells a copy from a move. */
export class NodeHolders {
  readonly #clock: Clock;
  readonly #longestTtlMs: () => number;
  readonly #holders = new Map<string, Holder>();
  #electedMs = 0;

  constructor(clock: Clock, longestTtlMs: () => number) {
    this.#clock = clock;
    this.#longestTtlMs = longestTtlMs;
  }

  /** Call it when the leadership changes. */
  reset(): void {
    this.#holders.clear();
    this.#electedMs = this.#clock.monotonic();
  }

  forget(nodeId: string): void {
    this.#holders.delete(nodeId);
  }

  /**
   * Refuses a machine that has run at the same time as the holder, until the node is down. It would otherwise take over
   * while the holder only restarts its agent.
   * @throws NODE_COPIED
   */
  refuseCopy(reader: StateReader, node: NodeRegistration, claim: MachineClaim | undefined): void {
    const known = this.#contested(reader, node.id, claim);
    if (known === undefined || claim === undefined) return;
    const nowMs = this.#clock.monotonic();
    const holder = this.#holders.get(node.id);
    if (!claim.isCopy && (holder === undefined || holder.lastSeenMs <= nowMs - claim.waitedMs)) return;
    if (holder !== undefined)
      this.#holders.set(node.id, { ...holder, copy: { place: placeOf(node), lastSeenMs: nowMs } });
    throw new SteppeError({ code: 'NODE_COPIED' }, `${COPY_REFUSAL}: ${placeOf(known)}`);
  }

  /** Gives an authenticated machine the node, once the heartbeat of the last holder is overdue. @throws NODE_IN_USE */
  claim(tx: StateTransaction, node: NodeRegistration, claim: MachineClaim | undefined): void {
    const known = this.#contested(tx, node.id, claim);
    const holder = this.#holders.get(node.id);
    // An upgrade does not wait, and neither does a reboot together with the servers.
    if (known !== undefined && (holder?.machine !== undefined || placeOf(known) !== placeOf(node))) {
      const dueMs = holder?.dueMs ?? this.#electedMs + this.#longestTtlMs();
      if (this.#clock.monotonic() < dueMs + LATE_MS) throw inUse(known);
    }
    this.#recordHeartbeat(node.id, claim?.id, this.#longestTtlMs());
    storeMachine(tx, node.id, claim?.id);
  }

  /** Accepts a heartbeat. @throws NODE_IN_USE */
  renew(reader: StateReader, node: Node, machine: string | undefined): void {
    const holder = this.#machineOf(reader, node.id) ?? machine;
    if (machine !== undefined && machine !== holder) throw inUse(node);
    this.#recordHeartbeat(node.id, holder, this.#longestTtlMs());
  }

  /** Notes when the holder will send its next heartbeat. */
  expect(nodeId: string, ttlMs: number): void {
    this.#recordHeartbeat(nodeId, this.#holders.get(nodeId)?.machine, ttlMs);
  }

  /** Adds a copy that keeps asking to the node's status description. */
  describe(nodeId: string, description: string): string {
    const { copy } = this.#holders.get(nodeId) ?? {};
    if (copy === undefined || this.#clock.monotonic() - copy.lastSeenMs > COPY_NOTICE_MS) return description;
    return `${description && `${description}; `}${COPY_NOTICE} on ${copy.place}`;
  }

  #machineOf(reader: StateReader, nodeId: string): string | undefined {
    // A restored state may name an earlier one.
    return (this.#holders.get(nodeId) ?? reader.get(NODE_SECRETS, nodeId))?.machine;
  }

  #recordHeartbeat(nodeId: string, machine: string | undefined, ttlMs: number): void {
    const lastSeenMs = this.#clock.monotonic();
    const before = this.#holders.get(nodeId);
    this.#holders.set(nodeId, {
      ...(before?.machine === machine && before),
      machine,
      lastSeenMs,
      dueMs: lastSeenMs + ttlMs,
    });
  }

  /** The node, if another machine may have it. */
  #contested(reader: StateReader, nodeId: string, claim: MachineClaim | undefined): Node | undefined {
    if (claim === undefined || claim.id === this.#machineOf(reader, nodeId)) return undefined;
    const node = reader.get(NODES, nodeId);
    return node?.status === 'down' && !this.#holders.has(nodeId) ? undefined : node;
  }
}

/** Only heartbeats keep the notice up to date. */
export const withoutCopyNotice = (description: string): string =>
  description
    .split('; ')
    .filter((part) => !part.startsWith(COPY_NOTICE))
    .join('; ');

/** Tells later leaders which machine has a node. */
export function storeMachine(tx: StateTransaction, nodeId: string, machine: string | undefined): void {
  const row = tx.get(NODE_SECRETS, nodeId);
  if (row === undefined || row.machine === machine) return;
  const { machine: _, ...rest } = row;
  tx.put(NODE_SECRETS, { ...rest, ...(machine !== undefined && { machine }) });
}

/** Without the port, which may differ after each start. */
const placeOf = ({ attributes, name, httpAddress }: Pick<Node, 'attributes' | 'name' | 'httpAddress'>): string =>
  `${shorten(attributes['unique.hostname'] ?? name)} (${shorten(httpAddress.replace(/:\d+$/, ''))})`;

const inUse = (node: Node): SteppeError =>
  new SteppeError(
    { code: 'NODE_IN_USE' },
    `waiting for one heartbeat interval, to be sure that this node's last agent, on ${placeOf(node)}, has stopped`,
  );
