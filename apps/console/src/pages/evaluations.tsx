import type { Evaluation } from '@steppe/api';
import { ListChecks } from 'lucide-preact';
import { Link, Redirect } from 'wouter-preact';
import { all, contains, equals } from '../data/filter.js';
import { useLive } from '../data/use-live.js';
import { useQuery } from '../data/use-query.js';
import { Choice } from '../parts/choice.js';
import { DataTable } from '../parts/data-table.js';
import { EVALUATION_COLUMNS, TRIGGERS } from '../parts/evaluation-columns.js';
import { NothingVisible } from '../parts/nothing-visible.js';
import { Page } from '../parts/page.js';
import { Paging } from '../parts/paging.js';
import { jobLink } from '../data/job-link.js';
import { Shown } from '../parts/shown.js';

const PAGE_SIZE = 50;
const STATUSES = ['pending', 'blocked', 'complete', 'failed', 'canceled'];

/** Core evaluations have the name of their task as their job. */
const jobOf = ({ JobID, Namespace, Type }: Evaluation) =>
  Type === '_core' ? (
    <span class="quiet">{JobID}</span>
  ) : (
    <Link class="clipped-name" title={JobID} href={jobLink({ ID: JobID, Namespace })}>
      {JobID}
    </Link>
  );

/** The list of evaluations. */
export function Evaluations() {
  const [{ job = '', status = '', triggeredBy = '', from = '', currentEval }, change] = useQuery();
  const filter = all(
    job === '' ? undefined : contains('JobID', job),
    status === '' ? undefined : equals('Status', status),
    triggeredBy === '' ? undefined : equals('TriggeredBy', triggeredBy),
  );
  const evaluations = useLive('/v1/evaluations', {
    namespace: '*',
    reverse: true,
    per_page: PAGE_SIZE,
    ...(filter === '' ? {} : { filter }),
    ...(from === '' ? {} : { next_token: from }),
  });
  // Links of Nomad's command line name one this way.
  if (currentEval !== undefined) return <Redirect to={`/evaluations/${encodeURIComponent(currentEval)}`} replace />;
  return (
    <Page title="Evaluations">
      <form class="filters" onSubmit={(event) => event.preventDefault()}>
        <label>
          Job{' '}
          <input
            type="search"
            value={job}
            onInput={({ currentTarget }) => change({ job: currentTarget.value, from: '' }, { replace: true })}
          />
        </label>
        <Choice
          name="Status"
          options={STATUSES}
          chosen={status}
          choose={(value) => change({ status: value, from: '' }, { replace: true })}
        />
        <Choice
          name="Triggered by"
          options={Object.keys(TRIGGERS)}
          chosen={triggeredBy}
          choose={(value) => change({ triggeredBy: value, from: '' }, { replace: true })}
        />
      </form>
      <Shown live={evaluations}>
        {(rows) => (
          <>
            <DataTable<Evaluation>
              caption="Evaluations"
              icon={ListChecks}
              nothing={filter === '' ? <NothingVisible what="evaluations" /> : 'No evaluation matches these filters.'}
              hint={
                filter === '' ? (
                  <p>The scheduler creates one whenever a job, an allocation or a node changes.</p>
                ) : undefined
              }
              rows={rows}
              keyOf={({ ID }) => ID}
              columns={[
                ...EVALUATION_COLUMNS.slice(0, 1),
                { name: 'Job', by: ({ JobID }) => JobID, show: jobOf },
                {
                  name: 'Namespace',
                  isMinor: true,
                  by: ({ Namespace }) => Namespace,
                  show: ({ Namespace }) => Namespace,
                },
                ...EVALUATION_COLUMNS.slice(1),
              ]}
            />
            <Paging next={evaluations.nextToken} />
          </>
        )}
      </Shown>
    </Page>
  );
}
