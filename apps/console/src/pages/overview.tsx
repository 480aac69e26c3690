import { Page } from '../parts/page.js';
import { UsageCharts } from '../parts/usage/usage-charts.js';
import { CountsRow } from './overview/counts.js';
import { Deployments } from './overview/deployments.js';
import { FirstSteps } from './overview/first-steps.js';
import { Problems } from './overview/problems.js';
import { RecentEvents } from './overview/recent-events.js';
import { useRegionState } from './overview/use-region-state.js';

/** Whether anything is wrong in the region, and then what it is doing. */
export function Overview() {
  const state = useRegionState();
  const { job: jobs, node: nodes } = state.counts;
  const isNew = jobs.value?.length === 0;
  const hasNodes = nodes.value?.length !== 0;
  return (
    <Page title="Overview">
      <div class="stack">
        <Problems of={state} />
        <CountsRow of={state} />
        {isNew ? <FirstSteps hasNodes={hasNodes} /> : null}
        {hasNodes && nodes.status !== 403 ? <UsageCharts of={{ kind: 'region' }} /> : null}
        {jobs.status === 403 ? null : (
          <div class="cards">
            {isNew ? null : <Deployments problems={state.problems} />}
            <RecentEvents />
          </div>
        )}
      </div>
    </Page>
  );
}
