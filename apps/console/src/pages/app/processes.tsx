import type { AllocationListStub, App, TaskGroup } from '@steppe/api';
import { useLive } from '../../data/use-live.js';
import { ALLOCATION_COLUMNS, allocationStatus, isTerminal } from '../../parts/allocation-columns.js';
import { worstFirst } from '../../parts/allocation-status.js';
import { Card } from '../../parts/card.js';
import { DataTable, type Column } from '../../parts/data-table.js';
import { Moment, msOf } from '../../parts/moment.js';
import { Shown } from '../../parts/shown.js';
import { Crashes } from './crashes.js';
import { releaseOfVersion } from './release-of.js';

/** A failed allocation counts until it is replaced. */
const isCurrent = (each: AllocationListStub): boolean =>
  !isTerminal(each) || (each.ClientStatus === 'failed' && each.DesiredStatus === 'run' && each.NextAllocation === '');

/** The processes of an app, and their instances with whatever is wrong with each. */
export function Processes({ app }: { readonly app: App }) {
  const of = { id: app.Name, namespace: app.Namespace };
  const job = useLive('/v1/job/{id}', of);
  const allocations = useLive('/v1/job/{id}/allocations', of);
  const current = allocations.value?.filter(isCurrent).toSorted((a, b) => a.Name.localeCompare(b.Name));
  const working = current?.filter((each) => allocationStatus(each).tone === 'success');
  const processes: readonly Column<TaskGroup>[] = [
    { name: 'Process', show: ({ Name }) => Name },
    {
      name: 'Working',
      show: ({ Name, Count }) => `${working?.filter((each) => each.TaskGroup === Name).length ?? '–'} of ${Count ?? 1}`,
    },
    { name: 'CPU each', isNumber: true, isMinor: true, show: ({ Tasks }) => `${Tasks?.[0]?.Resources?.CPU ?? 0} MHz` },
    { name: 'Memory each', isNumber: true, show: ({ Tasks }) => `${Tasks?.[0]?.Resources?.MemoryMB ?? 0} MiB` },
  ];
  const instances: readonly Column<AllocationListStub>[] = [
    ...ALLOCATION_COLUMNS,
    { name: 'Release', show: ({ JobVersion }) => `v${releaseOfVersion(app, JobVersion) ?? JobVersion}` },
    { name: 'Node', isMinor: true, show: ({ NodeName }) => NodeName },
    { name: 'Created', isMinor: true, show: ({ CreateTime }) => <Moment at={msOf(CreateTime)} /> },
  ];
  return (
    <div class="stack">
      <Card title="Processes">
        <Shown live={job}>
          {({ TaskGroups }) => (
            <DataTable
              caption="Processes"
              rows={TaskGroups ?? []}
              keyOf={({ Name }) => Name}
              columns={processes}
              nothing="No processes."
            />
          )}
        </Shown>
      </Card>
      <Card title="Instances">
        <Shown live={allocations}>
          {() => (
            <DataTable
              caption="Instances"
              rows={worstFirst(current ?? [], Date.now())}
              keyOf={({ ID }) => ID}
              columns={instances}
              nothing="No instance is running."
            />
          )}
        </Shown>
      </Card>
      <Crashes app={app} />
    </div>
  );
}
