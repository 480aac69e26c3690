import type { AllocationListStub } from '@steppe/api';
import { Link } from 'wouter-preact';
import { toneOf } from './label.js';

type Allocation = Pick<AllocationListStub, 'ID' | 'Name' | 'ClientStatus' | 'NodeName'>;

/** One square for each allocation. Each links to its allocation. */
export function Squares({ allocations }: { readonly allocations: readonly Allocation[] }) {
  return (
    <span class="squares">
      {allocations.map(({ ID, Name, ClientStatus, NodeName }) => (
        <Link
          key={ID}
          href={`/allocations/${ID}`}
          class={`square tone-${toneOf(ClientStatus)}`}
          title={`${Name}: ${ClientStatus} on ${NodeName}`}
        >
          <span class="unseen">
            {Name}: {ClientStatus}
          </span>
        </Link>
      ))}
    </span>
  );
}
