import type { AllocationListStub } from '@steppe/api';
import { Link } from 'wouter-preact';
import { statusAt, worstFirst, type Reported } from './allocation-status.js';

interface SquaresProps {
  readonly allocations: readonly (Reported & Pick<AllocationListStub, 'ID' | 'Name' | 'NodeName'>)[];
  /** With more allocations than this, those that need attention are shown, and the others are counted. */
  readonly max?: number;
}

/** One square for each allocation. Each links to its allocation. */
export function Squares({ allocations, max = 24 }: SquaresProps) {
  const nowMs = Date.now();
  const shown = allocations.length > max ? worstFirst(allocations, nowMs).slice(0, max) : allocations;
  return (
    <span class="squares">
      {shown.map((allocation) => {
        const { ID, Name, NodeName, DeploymentStatus } = allocation;
        const { label, tone } = statusAt(allocation, nowMs);
        const isCanary = DeploymentStatus?.Canary === true;
        const text = `${Name}: ${label}${isCanary ? ' (canary)' : ''}`;
        return (
          <Link
            key={ID}
            href={`/allocations/${ID}`}
            class={`square tone-${tone}${isCanary ? ' canary' : ''}`}
            title={`${text} on ${NodeName}`}
          >
            <span class="unseen">{text}</span>
          </Link>
        );
      })}
      {shown.length < allocations.length ? (
        <span class="squares-rest">+{(allocations.length - shown.length).toLocaleString('en')}</span>
      ) : null}
    </span>
  );
}
