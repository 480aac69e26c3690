import { UsageCharts } from '../../parts/usage/usage-charts.js';
import { GroupStorage } from '../csi/group-storage.js';
import { CurrentAllocations } from './allocations.js';
import { Description } from './description.js';
import { isLauncher } from './job-kind.js';
import { Launches } from './launches.js';
import { Schedule } from './schedule.js';
import { Services } from './services.js';
import { TaskGroups } from './task-groups.js';
import type { JobView } from './use-job.js';

/** The first tab of a job. */
export function JobOverview({ view }: { readonly view: JobView }) {
  const { of, job, health, allocations } = view;
  return (
    <div class="stack">
      {job.UI === null ? null : <Description of={job.UI} />}
      {isLauncher(job) ? (
        <>
          {job.Periodic === null ? null : <Schedule job={job} config={job.Periodic} next={health?.NextLaunch} />}
          <Launches view={view} />
        </>
      ) : (
        <>
          <TaskGroups view={view} />
          {allocations.value?.length ? <UsageCharts of={{ kind: 'job', ...of }} /> : null}
          <CurrentAllocations view={view} />
          <Services view={view} />
        </>
      )}
      <GroupStorage groups={job.TaskGroups ?? []} namespace={of.namespace} />
    </div>
  );
}
