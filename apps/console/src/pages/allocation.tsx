import type { Allocation as AllocationObject } from '@steppe/api';
import { CircleStop, Hourglass, Lock, RotateCw } from 'lucide-preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { Link, useParams } from 'wouter-preact';
import { client } from '../data/client.js';
import { jobLink } from '../data/job-link.js';
import { actionsOf } from '../data/task-actions.js';
import { useAllowed } from '../data/use-allowed.js';
import { useLive } from '../data/use-live.js';
import { useQuery } from '../data/use-query.js';
import { Action } from '../parts/action.js';
import { allocationStatus, isTerminal } from '../parts/allocation-columns.js';
import { Card } from '../parts/card.js';
import { Empty } from '../parts/empty.js';
import type { Fact } from '../parts/facts.js';
import { Files } from '../parts/files.js';
import { Label } from '../parts/label.js';
import { Moment, msOf } from '../parts/moment.js';
import { Page } from '../parts/page.js';
import { Shown } from '../parts/shown.js';
import { Tabs, useTab } from '../parts/tabs.js';
import { TerminalPart } from '../parts/terminal.js';
import { UsageCharts } from '../parts/usage/usage-charts.js';
import { Details } from './allocation/details.js';
import { groupOf } from './allocation/group-of.js';
import { History } from './allocation/history.js';
import { Logs } from './allocation/logs.js';
import { Network } from './allocation/network.js';
import { Problem } from './allocation/problem.js';
import { RuntimeParts } from './allocation/runtime-part.js';
import { TaskPart } from './allocation/task-part.js';
import { GroupStorage } from './csi/group-storage.js';

interface Props {
  readonly of: AllocationObject;
}

const TABS = [
  { name: 'overview', title: 'Overview' },
  { name: 'logs', title: 'Logs' },
  { name: 'files', title: 'Files' },
  { name: 'terminal', title: 'Terminal' },
];

const PARAMETERS = {
  terminal: ['terminal', 'program', 'action'],
  files: ['path'],
  logs: ['log', 'output'],
} as const;

const factsOf = (allocation: AllocationObject): readonly Fact[] => [
  ['ID', allocation.ID.slice(0, 8)],
  ['Namespace', allocation.Namespace],
  ['Task group', allocation.TaskGroup],
  ['Version', allocation.JobVersion ?? 0],
  [
    'Node',
    <Link key="node" href={`/clients/${allocation.NodeID}`}>
      {allocation.NodeName ?? allocation.NodeID.slice(0, 8)}
    </Link>,
  ],
  ['Created', <Moment key="created" at={msOf(allocation.CreateTime ?? 0)} />],
];

function Status({ of: allocation }: Props) {
  const { label, tone } = allocationStatus(allocation);
  return (
    <>
      <Label status={label} tone={tone} />
      {allocation.DeploymentStatus?.Canary ? <span class="canary-mark">canary</span> : null}
    </>
  );
}

function Actions({ of: { ID: id, Namespace, ClientStatus } }: Props) {
  const needs = `NsOpAnyOf ${Namespace} alloc-lifecycle` as const;
  const stop = async (): Promise<string> => {
    await client.put('/v1/allocation/{id}/stop', { id });
    return 'Stopping.';
  };
  const restart = async (): Promise<string> => {
    await client.put('/v1/client/allocation/{id}/restart', { id }, {});
    return 'Restarted.';
  };
  return (
    <>
      {ClientStatus === 'running' ? (
        <Action
          needs={needs}
          icon={RotateCw}
          run={restart}
          consequence="The running tasks will restart on the same node."
        >
          Restart
        </Action>
      ) : null}
      <Action
        needs={needs}
        kind="destructive"
        icon={CircleStop}
        run={stop}
        consequence="The allocation will stop. The scheduler will replace it if the job still needs it."
      >
        Stop
      </Action>
    </>
  );
}

function Overview({ of: allocation }: Props) {
  const { ID: id, Namespace: namespace, TaskStates } = allocation;
  const suspect = allocationStatus(allocation).problem?.Task;
  const tasks = Object.entries(TaskStates ?? {}).toSorted(([a], [b]) => Number(b === suspect) - Number(a === suspect));
  const usage = isTerminal(allocation) ? null : <UsageCharts of={{ kind: 'allocation', id, namespace }} />;
  return (
    <div class="stack">
      {usage}
      {isTerminal(allocation) ? null : <RuntimeParts of={allocation} />}
      <div class="split">
        <div class="stack">
          {tasks.map(([name, state]) => (
            <TaskPart key={name} of={allocation} name={name} state={state} />
          ))}
          {tasks.length > 0 ? null : (
            <Card title="Tasks">
              <Empty icon={Hourglass} title="The node has not reported on any task." />
            </Card>
          )}
          <History of={allocation} />
        </div>
        <div class="stack">
          <Network of={allocation} />
          <GroupStorage
            groups={(allocation.Job?.TaskGroups ?? []).filter(({ Name }) => Name === allocation.TaskGroup)}
            namespace={namespace}
            allocationName={allocation.Name}
          />
          <Details of={allocation} />
        </div>
      </div>
    </div>
  );
}

function Views({ of: allocation }: Props) {
  const { ID: id, JobID, Namespace, TaskStates } = allocation;
  const [query, change] = useQuery();
  const implied = impliedTab(query);
  useLayoutEffect(() => {
    if (implied !== undefined && query['tab'] === undefined) change({ tab: implied }, { replace: true });
  });
  const named = useTab(TABS);
  const tab = query['tab'] === undefined ? (implied ?? named) : named;
  const mayExec = useAllowed(`NsOpAnyOf ${Namespace} alloc-exec`);
  // A terminal stays open while the user looks at another tab.
  const hasTerminal = useRef(false);
  hasTerminal.current ||= tab === 'terminal';
  const running = Object.entries(TaskStates ?? {}).filter(([, { State }]) => State === 'running');
  return (
    <>
      <Problem of={allocation} showsLog={tab === 'overview'} />
      <Tabs tabs={TABS.filter(({ name }) => name !== 'terminal' || mayExec || tab === name)} />
      {tab === 'overview' ? <Overview of={allocation} /> : null}
      {tab === 'logs' ? <Logs of={allocation} /> : null}
      {tab === 'files' ? <Files id={id} /> : null}
      {hasTerminal.current ? (
        <div hidden={tab !== 'terminal'}>
          <Card title="Terminal">
            {mayExec ? (
              <TerminalPart
                id={id}
                tasks={isTerminal(allocation) ? [] : running.map(([name]) => name)}
                job={JobID}
                actions={actionsOf(groupOf(allocation))}
              />
            ) : (
              <Empty icon={Lock} title="A terminal needs the capability alloc-exec." />
            )}
          </Card>
        </div>
      ) : null}
    </>
  );
}

/** An allocation: what is wrong with it, then its tasks, logs and files. */
export function Allocation() {
  const { id } = useParams<{ id: string }>();
  const live = useLive('/v1/allocation/{id}', { id });
  const { value } = live;
  const job = value && ([value.JobID, jobLink({ ID: value.JobID, Namespace: value.Namespace })] as const);
  const canStop = value !== undefined && !isTerminal(value) && value.DesiredStatus === 'run';
  return (
    <Page
      title={value?.Name ?? 'Allocation'}
      parents={[['Jobs', '/jobs'], ...(job === undefined ? [] : [job])]}
      status={value && <Status of={value} />}
      facts={value && factsOf(value)}
      actions={canStop ? <Actions of={value} /> : undefined}
    >
      <Shown live={live}>{(allocation) => <Views key={allocation.ID} of={allocation} />}</Shown>
    </Page>
  );
}

/** The tab that an address names, or else the one that its other parameters belong to. */
const impliedTab = (query: Readonly<Partial<Record<string, string>>>): string | undefined =>
  query['tab'] ?? Object.entries(PARAMETERS).find(([, names]) => names.some((name) => name in query))?.[0];
