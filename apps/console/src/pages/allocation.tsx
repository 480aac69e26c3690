import type { Allocation as AllocationObject, AllocResourceUsage } from '@steppe/api';
import { Link, useParams } from 'wouter-preact';
import { reasonOf } from '../data/allocation-reason.js';
import { client } from '../data/client.js';
import { actionsOf } from '../data/task-actions.js';
import { useLive } from '../data/use-live.js';
import { useSamples } from '../data/use-samples.js';
import { Action } from '../parts/action.js';
import { CopyButton } from '../parts/copy-button.js';
import { Files } from '../parts/files.js';
import { IfAllowed } from '../parts/if-allowed.js';
import { Label } from '../parts/label.js';
import { Page } from '../parts/page.js';
import { jobLink } from '../data/job-link.js';
import { Shown } from '../parts/shown.js';
import { TerminalPart } from '../parts/terminal.js';
import { formatBytes } from '../data/units.js';
import { Trend } from '../parts/trend.js';
import { groupOf } from './allocation/group-of.js';
import { History } from './allocation/history.js';
import { Logs } from './allocation/logs.js';
import { Network } from './allocation/network.js';
import { TaskPart } from './allocation/task-part.js';

const BYTES_PER_MB = 1_048_576;

interface UsageProps {
  readonly of: AllocationObject;
  readonly samples: readonly AllocResourceUsage[];
}

/** An allocation's resource usage and reservation. */
function Usage({ of: { AllocatedResources }, samples }: UsageProps) {
  const reserved = Object.values(AllocatedResources?.Tasks ?? {});
  const sum = (amounts: readonly number[]): number => amounts.reduce((total, each) => total + each, 0);
  if (samples.length === 0) return <p class="quiet">No samples yet.</p>;
  return (
    <div class="trends">
      <Trend
        name="CPU"
        values={samples.map(({ ResourceUsage }) => ResourceUsage.CpuStats.TotalTicks)}
        limit={sum(reserved.map(({ Cpu }) => Cpu.CpuShares))}
        format={(mhz) => `${Math.round(mhz)} MHz`}
      />
      <Trend
        name="Memory"
        values={samples.map(({ ResourceUsage: { MemoryStats } }) => MemoryStats.Usage || MemoryStats.RSS)}
        limit={sum(reserved.map(({ Memory }) => Memory.MemoryMB)) * BYTES_PER_MB}
        format={formatBytes}
      />
    </div>
  );
}

/** An allocation with its tasks, their usage, output and files. */
export function Allocation() {
  const { id } = useParams<{ id: string }>();
  const live = useLive('/v1/allocation/{id}', { id });
  const isRunning = live.value?.ClientStatus === 'running';
  const samples = useSamples(isRunning ? id : undefined, (signal) =>
    client.get('/v1/client/allocation/{id}/stats', { id }, { signal }),
  );
  const stop = async (): Promise<string> => {
    await client.put('/v1/allocation/{id}/stop', { id });
    return 'Stopping.';
  };
  const restart = async (): Promise<string> => {
    await client.put('/v1/client/allocation/{id}/restart', { id }, { AllTasks: true });
    return 'Restarted.';
  };
  return (
    <Page
      title={live.value?.Name ?? 'Allocation'}
      actions={
        isRunning ? (
          <>
            <Action
              needs={`NsOpAnyOf ${live.value.Namespace} alloc-lifecycle`}
              run={restart}
              consequence="All tasks will restart on the same node."
            >
              Restart
            </Action>
            <Action
              needs={`NsOpAnyOf ${live.value.Namespace} alloc-lifecycle`}
              run={stop}
              consequence="The allocation will stop. The scheduler will replace it if the job still needs it."
            >
              Stop
            </Action>
          </>
        ) : undefined
      }
    >
      <Shown live={live}>
        {(allocation) => {
          const { ClientStatus, JobID, Namespace, NodeID, NodeName, TaskStates } = allocation;
          const tasks = Object.entries(TaskStates ?? {});
          return (
            <>
              <p>
                <Label status={ClientStatus} /> {reasonOf(allocation)}
              </p>
              <p>
                Of the job <Link href={jobLink({ ID: JobID, Namespace })}>{JobID}</Link>, on the node{' '}
                <Link href={`/clients/${NodeID}`}>{NodeName}</Link>, version {allocation.JobVersion ?? 0}, ID{' '}
                <code>{id}</code> <CopyButton text={id} what="the ID" />
              </p>
              <History of={allocation} />
              <div class="cards">
                <section aria-labelledby="usage">
                  <h2 id="usage">Usage</h2>
                  <Usage of={allocation} samples={samples} />
                </section>
                <Network of={allocation} />
                <section class="wide" aria-labelledby="tasks">
                  <h2 id="tasks">Tasks</h2>
                  <ul class="plain">
                    {tasks.map(([name, state]) => (
                      <TaskPart key={name} id={id} namespace={Namespace} name={name} state={state} />
                    ))}
                  </ul>
                </section>
                {tasks.length === 0 ? null : (
                  <section class="wide" aria-labelledby="logs">
                    <h2 id="logs">Logs</h2>
                    <Logs id={id} tasks={tasks.map(([name]) => name)} />
                  </section>
                )}
                <IfAllowed needs={`NsOpAnyOf ${Namespace} alloc-exec`}>
                  <section class="wide" aria-labelledby="terminal">
                    <h2 id="terminal">Terminal</h2>
                    <TerminalPart
                      id={id}
                      tasks={tasks.filter(([, { State }]) => State === 'running').map(([name]) => name)}
                      job={JobID}
                      actions={actionsOf(groupOf(allocation))}
                    />
                  </section>
                </IfAllowed>
                <section class="wide" aria-labelledby="files">
                  <h2 id="files">Files</h2>
                  <Files id={id} />
                </section>
              </div>
            </>
          );
        }}
      </Shown>
    </Page>
  );
}
