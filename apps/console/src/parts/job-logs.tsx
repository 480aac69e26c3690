import type { AllocationListStub } from '@steppe/api';
import { ChevronLeft, ChevronRight } from 'lucide-preact';
import { useMemo, useState } from 'preact/hooks';
import { counted } from '../data/units.js';
import { useQuery } from '../data/use-query.js';
import { allocationStatus } from './allocation-columns.js';
import { Card } from './card.js';
import { Choice } from './choice.js';
import { sourcesOf, type LogSource } from './logs/log-sources.js';
import { TaskLogs } from './logs/task-logs.js';

/** Each task takes two requests in every round. */
const MAX_TASKS = 12;
const MAX_OPTIONS = 200;

const distinct = (names: readonly string[]): readonly string[] => [...new Set(names)].toSorted();

/** The options of a filter; none if there is nothing to choose. A link may name what no longer exists. */
const optionsOf = (names: readonly string[], chosen: string): readonly string[] =>
  chosen === '' && new Set(names).size < 2 ? [] : distinct(chosen === '' ? names : [...names, chosen]);

/** Their output comes last, where the view begins. */
const hasFailed = ({ allocation }: LogSource<AllocationListStub>): boolean =>
  allocationStatus(allocation).tone === 'danger';

const describe = (allocation: AllocationListStub, label = `version ${allocation.JobVersion}`): string =>
  `${allocation.ID.slice(0, 8)} ${allocationStatus(allocation).label}, ${label}, on ${allocation.NodeName}`;

interface JobLogsProps {
  readonly allocations: readonly AllocationListStub[];
  /** For an app: the process and the release of each allocation, by its ID. */
  readonly labels?: ReadonlyMap<string, string>;
}

/** The logs of a job's allocations in one view, in a card of its own. Its filters are in the address. */
export function JobLogs({ allocations, labels }: JobLogsProps) {
  const [{ log_group: group = '', log: task = '', log_alloc: allocationId = '' }, change] = useQuery();
  const [first, setFirst] = useState(0);
  const choose = (parts: Readonly<Record<string, string>>): void => {
    setFirst(0);
    change(parts, { replace: true });
  };
  const { groups, tasks, candidates, sources } = useMemo(() => {
    const ofGroup = sourcesOf(allocations, { group, task: '', allocationId: '' });
    const ofTask = ofGroup.filter((source) => task === '' || source.task === task);
    const groupNames = allocations.map(({ TaskGroup }) => TaskGroup);
    const taskNames = ofGroup.map((source) => source.task);
    return {
      groups: optionsOf(groupNames, group),
      tasks: optionsOf(taskNames, task),
      candidates: [...new Set(ofTask.map(({ allocation }) => allocation))],
      sources: allocationId === '' ? ofTask : sourcesOf(allocations, { group, task, allocationId }),
    };
  }, [allocations, group, task, allocationId]);
  const from = first < sources.length ? first : 0;
  const shown = sources.slice(from, from + MAX_TASKS);
  const offered = candidates.filter(
    (each, at) => at < MAX_OPTIONS || each.ID === allocationId || shown.some(({ allocation }) => allocation === each),
  );
  const isFiltered = group !== '' || task !== '' || allocationId !== '';
  const filters = (
    <>
      {groups.length === 0 ? null : (
        <Choice
          name={labels === undefined ? 'Task group' : 'Process'}
          options={groups}
          chosen={group}
          choose={(name) => choose({ log_group: name, log: '', log_alloc: '' })}
        />
      )}
      {tasks.length === 0 ? null : (
        <Choice name="Task" options={tasks} chosen={task} choose={(name) => choose({ log: name })} />
      )}
      <label>
        Allocation{' '}
        <select value={allocationId} onChange={({ currentTarget }) => choose({ log_alloc: currentTarget.value })}>
          <option value="">all</option>
          {allocationId === '' || offered.some(({ ID }) => ID === allocationId) ? null : (
            <option value={allocationId}>{allocationId.slice(0, 8)}</option>
          )}
          {offered.map((allocation) => (
            <option key={allocation.ID} value={allocation.ID}>
              {describe(allocation, labels?.get(allocation.ID))}
            </option>
          ))}
        </select>
      </label>
    </>
  );
  const paging =
    sources.length <= MAX_TASKS ? undefined : (
      <>
        <span class="quiet">
          {`${from + 1} to ${from + shown.length} of ${counted(sources.length, 'task')}, newest running and failed first`}
        </span>
        <button aria-label="Previous tasks" disabled={from === 0} onClick={() => setFirst(from - MAX_TASKS)}>
          <ChevronLeft />
        </button>
        <button
          aria-label="Next tasks"
          disabled={from + MAX_TASKS >= sources.length}
          onClick={() => setFirst(from + MAX_TASKS)}
        >
          <ChevronRight />
        </button>
      </>
    );
  return (
    <Card title="Logs" isWide actions={paging ?? <span class="quiet">{counted(sources.length, 'task')}</span>}>
      <TaskLogs
        name={labels === undefined ? 'Logs of the job' : 'Logs of the app'}
        labels={labels}
        view={JSON.stringify([allocations[0]?.Namespace, group, task, allocationId, from])}
        sources={shown.toReversed().toSorted((a, b) => Number(hasFailed(a)) - Number(hasFailed(b)))}
        showsSources
        filters={filters}
        nothing={isFiltered ? 'No started task matches these filters.' : 'No task has started yet.'}
      >
        <p class="line-help">
          Logs have no timestamps. Earlier output is grouped by task, and new output follows in order of arrival.
        </p>
      </TaskLogs>
    </Card>
  );
}
