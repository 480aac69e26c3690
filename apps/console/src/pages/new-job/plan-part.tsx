import { ListChecks } from 'lucide-preact';
import { useEffect, useRef } from 'preact/hooks';
import { Link } from 'wouter-preact';
import type { JobBase, JobFile } from '../../data/job-source.js';
import { shortened } from '../../data/message-text.js';
import { counted } from '../../data/units.js';
import { Callout } from '../../parts/callout.js';
import { Card } from '../../parts/card.js';
import { ConflictPart } from '../../parts/editor/conflict-part.js';
import { Empty } from '../../parts/empty.js';
import { JobDifference } from '../../parts/job-difference.js';
import { Loading } from '../../parts/loading.js';
import { Moment } from '../../parts/moment.js';
import { PlacementProblems } from '../../parts/placement-problem.js';
import { decisionsOf, totalOf } from '../evaluations/decisions.js';
import type { Planned } from './plan-job-file.js';
import type { Planning } from './use-plan.js';

const MAX_TEXT = 2_000;
const MAX_PREEMPTED = 10;

function Preempted({ of: { plan } }: { readonly of: Planned }) {
  const preempted = plan.Annotations.PreemptedAllocs ?? [];
  if (preempted.length === 0) return null;
  return (
    <Callout tone="warning" title={`${counted(preempted.length, 'allocation')} would be preempted`}>
      <ul class="plain">
        {preempted.slice(0, MAX_PREEMPTED).map(({ ID, Name }) => (
          <li key={ID}>
            <Link href={`/allocations/${ID}`}>{Name}</Link>
          </li>
        ))}
      </ul>
    </Callout>
  );
}

function Outcome({ of: planned }: { readonly of: Planned }) {
  const { job, plan } = planned;
  const { FailedTGAllocs, Warnings, NextPeriodicLaunch, Annotations, Diff } = plan;
  const decisions = decisionsOf(totalOf(Object.values(Annotations.DesiredTGUpdates ?? {})));
  const launch = Date.parse(NextPeriodicLaunch ?? '');
  return (
    <>
      <div role="status">
        <strong>
          {plan.JobModifyIndex === 0 ? 'Creates' : 'Updates'} the job "{shortened(job.ID ?? '', 128)}" in the namespace{' '}
          {job.Namespace}
        </strong>
        <div class="quiet">
          {decisions === '' ? 'No allocation changes.' : `Allocations: ${decisions}.`}{' '}
          {launch > 0 ? (
            <>
              Next launch <Moment at={launch} />.
            </>
          ) : null}
        </div>
      </div>
      {Object.keys(FailedTGAllocs ?? {}).length === 0 ? null : (
        <Callout tone="warning" title="Placement failures">
          <PlacementProblems failed={FailedTGAllocs} />
        </Callout>
      )}
      <Preempted of={planned} />
      {Warnings === '' ? null : (
        <Callout tone="warning" title="Warnings">
          <p class="text">{shortened(Warnings.replace(/^\d+ warnings?:\s*/, '').replace(/^\* /gm, ''), MAX_TEXT)}</p>
        </Callout>
      )}
      <div class="plan-diff">
        <JobDifference of={Diff} />
      </div>
    </>
  );
}

function ScaledCounts({
  of: { file, scaled, keepsCounts },
  plan,
}: {
  readonly of: Planned;
  readonly plan: Planning['plan'];
}) {
  if (scaled.length === 0) return null;
  return (
    <Callout tone={keepsCounts ? 'info' : 'warning'} title="The job has been scaled since its file was submitted">
      {scaled.map(({ name, written, current }) => (
        <p key={name}>{`The group "${name}" has the count ${current}, and the file has ${written}.`}</p>
      ))}
      <label>
        <input type="checkbox" checked={keepsCounts} onChange={() => plan(file, !keepsCounts)} /> Keep the current
        counts
      </label>
    </Callout>
  );
}

interface PlanPartProps {
  readonly file: JobFile;
  readonly planning: Planning;
  /** Makes the user's text count as an edit of a newer version. */
  readonly rebase: (base: JobBase) => void;
  /** Replaces the user's text with that of a job. */
  readonly reopen: (base: JobBase) => void;
}

/** What a job file would change, with the buttons that plan and submit it. */
export function PlanPart({ file, planning, rebase, reopen }: PlanPartProps) {
  const { planned, isBusy, plan, submit } = planning;
  const isCurrent = planned?.file === file;
  const failure = planning.failure?.file === file ? planning.failure : undefined;
  const newer = isCurrent ? planned.newer : undefined;
  const conflict = newer && {
    kind: 'job',
    isDeleted: false,
    differences: [],
    keepYours: () => rebase(newer),
    takeTheirs: () => reopen(newer),
    merge: undefined,
  };
  const canPlan = !isBusy && file.source.trim() !== '';
  const start = useRef<() => void>();
  start.current = () => (canPlan ? plan(file) : undefined);
  useEffect(() => {
    const press = (event: KeyboardEvent): void => {
      if (event.key !== 'Enter' || !(event.ctrlKey || event.metaKey)) return;
      // These open in another tab, or have keys of their own.
      if (event.target instanceof Element && event.target.closest('a, dialog') !== null) return;
      event.preventDefault();
      start.current?.();
    };
    document.addEventListener('keydown', press);
    return () => document.removeEventListener('keydown', press);
  }, []);
  return (
    <Card
      title="Plan"
      actions={
        <>
          <button
            class={isCurrent ? undefined : 'primary'}
            aria-keyshortcuts="Control+Enter Meta+Enter"
            disabled={!canPlan}
            onClick={() => plan(file)}
          >
            Plan
          </button>
          {/* Always there, so that it never appears under a pointer that has just pressed Plan. */}
          <button
            class={isCurrent ? 'primary' : undefined}
            disabled={isBusy || !isCurrent || conflict !== undefined}
            onClick={() => isCurrent && submit(planned)}
          >
            Submit
          </button>
        </>
      }
    >
      <div class="stack plan" role="group" aria-label="Result" tabIndex={0}>
        {failure === undefined ? null : (
          <Callout tone="danger" title={failure.title} isAlert>
            <p class="text">{shortened(failure.text, MAX_TEXT)}</p>
          </Callout>
        )}
        {planned === undefined || isCurrent ? null : (
          <p class="note">This plan is out of date. Plan again to submit your changes.</p>
        )}
        <ConflictPart of={conflict} />
        {isCurrent ? <ScaledCounts of={planned} plan={plan} /> : null}
        {planned !== undefined ? (
          <Outcome of={planned} />
        ) : isBusy ? (
          <Loading />
        ) : failure === undefined ? (
          <Empty icon={ListChecks} title="No plan yet">
            <p>A plan is a dry run. It shows what would change, and whether the allocations can be placed.</p>
            <p class="key-hint">
              <kbd>Ctrl</kbd> <kbd>Enter</kbd>
            </p>
          </Empty>
        ) : null}
      </div>
    </Card>
  );
}
