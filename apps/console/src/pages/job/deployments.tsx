import type { Deployment } from '@steppe/api';
import { Rocket } from 'lucide-preact';
import { newestPage } from '../../data/newest-page.js';
import { useLive } from '../../data/use-live.js';
import { useQuery } from '../../data/use-query.js';
import { Card } from '../../parts/card.js';
import { DataTable, type Column } from '../../parts/data-table.js';
import { Label, toneOf } from '../../parts/label.js';
import { Moment, msOf } from '../../parts/moment.js';
import { Paging } from '../../parts/paging.js';
import { Shown } from '../../parts/shown.js';
import { isActive } from './deployment-progress.js';
import { formatDuration } from './duration.js';
import { newestFirst, type JobView } from './use-job.js';

function healthyOf({ TaskGroups }: Deployment): string {
  const groups = Object.values(TaskGroups ?? {});
  const healthy = groups.reduce((sum, each) => sum + Math.min(each.HealthyAllocs, each.DesiredTotal), 0);
  return `${healthy} of ${groups.reduce((sum, { DesiredTotal }) => sum + DesiredTotal, 0)}`;
}

const COLUMNS: readonly Column<Deployment>[] = [
  { name: 'Version', by: ({ JobVersion }) => JobVersion, show: ({ JobVersion }) => <strong>{JobVersion}</strong> },
  { name: 'ID', isMinor: true, show: ({ ID }) => <code>{ID.slice(0, 8)}</code> },
  {
    name: 'Status',
    by: ({ Status }) => Status,
    show: ({ Status }) => <Label status={Status} tone={Status === 'running' ? 'info' : toneOf(Status)} />,
  },
  { name: 'Description', isProse: true, show: ({ StatusDescription }) => StatusDescription },
  { name: 'Healthy', isNumber: true, show: healthyOf },
  { name: 'Started', by: ({ CreateTime }) => -CreateTime, show: ({ CreateTime }) => <Moment at={msOf(CreateTime)} /> },
  {
    name: 'Duration',
    isNumber: true,
    show: (each) => (isActive(each) ? '–' : formatDuration(msOf(each.ModifyTime - each.CreateTime))),
  },
];

/** The deployments of a job, the newest first. */
export function Deployments({ view: { of } }: { readonly view: JobView }) {
  const [{ from }] = useQuery();
  const deployments = useLive('/v1/job/{id}/deployments', { ...of, ...newestPage(from) });
  return (
    <Card title="Deployments">
      <Shown live={deployments}>
        {(rows) => (
          <DataTable
            caption="Deployments"
            icon={Rocket}
            nothing="No recent deployments."
            hint={<p>A new version creates one if its task groups have an update strategy.</p>}
            rows={newestFirst(rows)}
            keyOf={({ ID }) => ID}
            columns={COLUMNS}
          />
        )}
      </Shown>
      <Paging next={deployments.nextToken} />
    </Card>
  );
}
