import type { Evaluation } from '@steppe/api';
import { Link, Redirect } from 'wouter-preact';
import { all, contains, equals } from '../data/filter.js';
import { useLive } from '../data/use-live.js';
import { useQuery } from '../data/use-query.js';
import { Choice } from '../parts/choice.js';
import { DataTable } from '../parts/data-table.js';
import { EVALUATION_COLUMNS } from '../parts/evaluation-columns.js';
import { Page } from '../parts/page.js';
import { Paging } from '../parts/paging.js';
import { jobLink } from '../data/job-link.js';
import { Shown } from '../parts/shown.js';

const PAGE_SIZE = 50;
const STATUSES = ['pending', 'blocked', 'complete', 'failed', 'canceled'];

/** The groups that did not get all their allocations. */
const unplaced = ({ FailedTGAllocs }: Evaluation): string => Object.keys(FailedTGAllocs ?? {}).join(', ');

/** The list of evaluations. */
export function Evaluations() {
  const [{ job = '', status = '', from = '', currentEval }, change] = useQuery();
  const filter = all(
    job === '' ? undefined : contains('JobID', job),
    status === '' ? undefined : equals('Status', status),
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
      </form>
      <Shown live={evaluations}>
        {(rows) => (
          <>
            <DataTable<Evaluation>
              caption="Evaluations"
              nothing={filter === '' ? 'There are no evaluations yet.' : 'No evaluation matches these filters.'}
              rows={rows}
              keyOf={({ ID }) => ID}
              columns={[
                ...EVALUATION_COLUMNS.slice(0, 1),
                {
                  name: 'Job',
                  by: ({ JobID }) => JobID,
                  show: ({ JobID, Namespace }) => <Link href={jobLink({ ID: JobID, Namespace })}>{JobID}</Link>,
                },
                ...EVALUATION_COLUMNS.slice(1),
                { name: 'Placement failures', show: unplaced },
              ]}
            />
            <Paging next={evaluations.nextToken} />
          </>
        )}
      </Shown>
    </Page>
  );
}
