import type { AllocationListStub, NodeListStub } from '@steppe/api';
import { formatAmount, type Resource } from '../../parts/usage/amounts.js';
import { BYTES_PER_MB, reservationOf, sum } from './reservation.js';

/** Narrower segments could not be told apart. */
const MAX_SEGMENTS = 40;

interface ReservationBarProps {
  readonly node: NodeListStub;
  readonly resource: Resource;
  /** The allocations that the user may read, or `undefined` while they are unknown. */
  readonly allocations: readonly AllocationListStub[] | undefined;
  /** By the allocations of all namespaces, if the servers tell. */
  readonly reserved: number | undefined;
}

const capacityOf = ({ NodeResources: all, ReservedResources: kept }: NodeListStub, resource: Resource): number =>
  resource === 'CPU'
    ? (all?.Cpu.CpuShares ?? 0) - (kept?.Cpu.CpuShares ?? 0)
    : ((all?.Memory.MemoryMB ?? 0) - (kept?.Memory.MemoryMB ?? 0)) * BYTES_PER_MB;

/** How much of a node's CPU or memory is reserved, with a segment for each allocation. */
export function ReservationBar({ node, resource, allocations, reserved }: ReservationBarProps) {
  const shares = (allocations ?? []).map((each) => ({ name: each.Name, amount: reservationOf(each, resource) }));
  const taken = Math.max(reserved ?? 0, sum(shares.map(({ amount }) => amount)));
  const total = capacityOf(node, resource);
  const named = shares.toSorted((a, b) => b.amount - a.amount).slice(0, MAX_SEGMENTS);
  const others = { name: 'Other allocations', amount: taken - sum(named.map(({ amount }) => amount)) };
  const isKnown = allocations !== undefined || reserved !== undefined;
  return (
    <div class="capacity">
      <span class="track" aria-hidden="true">
        {[...named, others]
          .filter(({ amount }) => amount > 0)
          .map(({ name, amount }, index) => (
            <i
              key={index}
              title={`${name}: ${formatAmount(resource, amount)}`}
              style={{ width: `${(100 * amount) / Math.max(total, taken)}%` }}
            />
          ))}
      </span>
      <span>
        {isKnown ? formatAmount(resource, taken) : <>&ndash;</>}{' '}
        <span class="quiet">of {formatAmount(resource, total)}</span>
      </span>
    </div>
  );
}
