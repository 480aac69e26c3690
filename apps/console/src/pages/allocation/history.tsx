import type { Allocation } from '@steppe/api';
import { Fragment } from 'preact';
import { Link } from 'wouter-preact';
import { useLive } from '../../data/use-live.js';
import { Moment } from '../../parts/moment.js';

/** When a failed allocation will be rescheduled, if there is a delay. */
function NextAttempt({ id }: { readonly id: string }) {
  const { value } = useLive('/v1/evaluation/{id}', { id });
  const at = Date.parse(value?.WaitUntil ?? '');
  return value?.Status === 'pending' && at > Date.now() ? (
    <>
      It will be rescheduled <Moment at={at} />.{' '}
    </>
  ) : null;
}

/** Links to the allocations and the evaluation that are related to this one. */
export function History({ of: allocation }: { readonly of: Allocation }) {
  const others = [
    ['It replaces', allocation.PreviousAllocation],
    ['It was replaced by', allocation.NextAllocation],
    ['It was preempted by', allocation.PreemptedByAllocation],
  ] as const;
  return (
    <p>
      {others.map(([what, id]) =>
        id ? (
          <Fragment key={what}>
            {what} <Link href={`/allocations/${id}`}>{id.slice(0, 8)}</Link>.{' '}
          </Fragment>
        ) : null,
      )}
      {allocation.FollowupEvalID && !allocation.NextAllocation ? <NextAttempt id={allocation.FollowupEvalID} /> : null}
      Placed by evaluation <Link href={`/evaluations/${allocation.EvalID}`}>{allocation.EvalID.slice(0, 8)}</Link>.
    </p>
  );
}
