import type { Evaluation } from '@steppe/api';
import { ListChecks } from 'lucide-preact';
import { newestPage } from '../../data/newest-page.js';
import { useLive } from '../../data/use-live.js';
import { useQuery } from '../../data/use-query.js';
import { Card } from '../../parts/card.js';
import { DataTable } from '../../parts/data-table.js';
import { EVALUATION_COLUMNS } from '../../parts/evaluation-columns.js';
import { Paging } from '../../parts/paging.js';
import { Shown } from '../../parts/shown.js';
import { newestFirst, type JobView } from './use-job.js';

/** The evaluations of a job, the newest first. */
export function Evaluations({ view: { of } }: { readonly view: JobView }) {
  const [{ from }] = useQuery();
  const evaluations = useLive('/v1/job/{id}/evaluations', { ...of, ...newestPage(from) });
  return (
    <Card title="Evaluations">
      <Shown live={evaluations}>
        {(rows) => (
          <DataTable<Evaluation>
            caption="Evaluations"
            icon={ListChecks}
            nothing="No recent evaluations."
            hint={<p>The scheduler evaluates a job when it or one of its nodes changes.</p>}
            rows={newestFirst(rows)}
            keyOf={({ ID }) => ID}
            columns={EVALUATION_COLUMNS}
          />
        )}
      </Shown>
      <Paging next={evaluations.nextToken} />
    </Card>
  );
}
