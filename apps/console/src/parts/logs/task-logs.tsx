import { UnexpectedResponse } from '@steppe/api';
import { Lock } from 'lucide-preact';
import { createContext, type ComponentChildren } from 'preact';
import { useContext, useEffect, useMemo, useState } from 'preact/hooks';
import { Link } from 'wouter-preact';
import { counted } from '../../data/units.js';
import { problemOf } from '../../data/problem-of.js';
import { useQuery } from '../../data/use-query.js';
import { runWhileVisible } from '../../data/while-visible.js';
import { Empty } from '../empty.js';
import { LineView } from '../line-view.js';
import { SignInLink } from '../sign-in-link.js';
import { LogFeed, type FedLog, type FeedState, type LogType, type WantedLog } from './log-feed.js';
import type { LogSource } from './log-sources.js';
import { logsLink } from './logs-link.js';
import { readLogEnd } from './read-log.js';

const COLOURS = 6;
const MAX_NAMED = 3;

/** How often due logs are read and new lines are drawn, milliseconds. */
const TICK_MS = 200;

interface TaskLogsProps {
  /** What the lines are, for screen readers. */
  readonly name: string;
  /** Changes when the user chooses other sources. */
  readonly view: string;
  /** In the order of their earlier output. */
  readonly sources: readonly LogSource[];
  /** Whether each line names its allocation and task. */
  readonly showsSources?: boolean;
  /** What a line shows in place of its task, by the ID of its allocation. */
  readonly labels?: ReadonlyMap<string, string> | undefined;
  readonly filters: ComponentChildren;
  /** Shown without sources. */
  readonly nothing: string;
  /** A remark below the lines. */
  readonly children?: ComponentChildren;
}

const Stream = ({ type }: FedLog) => <span class={`line-stream ${type}`}>{type}</span>;

/** A label may become known after its lines have been drawn. */
const Labels = createContext<TaskLogsProps['labels']>(undefined);

function Source({ allocationId, task }: FedLog) {
  const label = useContext(Labels)?.get(allocationId);
  const id = allocationId.slice(0, 8);
  // Phones show only the first part.
  return (
    <>
      {label ?? id}
      <span> {label === undefined ? task : id}</span>
    </>
  );
}

const SourceAndStream = (log: FedLog) => (
  <>
    {/* Thousands of tab stops would trap the keyboard. The filters lead to the same logs. */}
    <Link
      class={`line-source source-${log.taskNumber % COLOURS}`}
      href={logsLink(log.allocationId, log.task)}
      title={`Task ${log.task} of allocation ${log.allocationId}`}
      tabIndex={-1}
    >
      <Source {...log} />
    </Link>
    <Stream {...log} />
  </>
);

const hasStatus = (error: unknown, status: number): boolean =>
  error instanceof UnexpectedResponse && error.status === status;

const reasonOf = (error: unknown): string =>
  error instanceof UnexpectedResponse && /^unknown allocation/i.test(error.body)
    ? 'The node no longer has the allocation.'
    : problemOf(error);

/** One sentence for each reason why logs are missing. */
function problemsOf(failures: FeedState['failures']): readonly string[] {
  const reasons = new Map<string, Set<string>>();
  for (const { log, error } of failures) {
    const reason = reasonOf(error);
    reasons.set(reason, (reasons.get(reason) ?? new Set<string>()).add(log.allocationId.slice(0, 8)));
  }
  return [...reasons].map(([reason, ids]) => {
    const whose = ids.size > MAX_NAMED ? counted(ids.size, 'allocation') : [...ids].join(', ');
    return `Cannot read the logs of ${whose}. ${reason}`;
  });
}

/** Follows the logs of tasks. `?output=` selects stdout or stderr. */
export function TaskLogs({
  name,
  view,
  sources,
  showsSources = false,
  labels,
  filters,
  nothing,
  children,
}: TaskLogsProps) {
  const [{ output: asked }, change] = useQuery();
  const output = asked === 'stdout' || asked === 'stderr' ? asked : '';
  const key = `${view} ${output}`;
  const { lines, failures, isLoading } = useLogs(key, sources, output);
  // Lines outlast their allocations, and each new map would draw all of them again.
  const known = useMemo(() => new Map<string, string>(), [key]);
  const followed = sources.map(({ allocation: { ID } }) => [ID, labels?.get(ID)] as const);
  const shownLabels = useMemo(() => {
    for (const [id, label] of followed) if (label !== undefined) known.set(id, label);
    return labels && new Map(known);
  }, [known, followed.join()]);
  if (failures.some(({ error }) => hasStatus(error, 403))) {
    return (
      <Empty icon={Lock} title="Your token does not allow reading logs.">
        <p>
          It needs the capability <code>read-logs</code> in this namespace. <SignInLink />
        </p>
      </Empty>
    );
  }
  const longestTask = Math.max(
    0,
    ...sources.map(({ allocation, task }) => (labels?.get(allocation.ID) ?? task).length),
  );
  return (
    <div style={{ '--task-length': longestTask }}>
      <Labels.Provider value={shownLabels}>
        <LineView
          name={name}
          view={key}
          lines={lines}
          prefix={showsSources ? SourceAndStream : Stream}
          marksLive={showsSources || output === ''}
          folds={sources.length > 1}
          problems={problemsOf(failures)}
          nothing={sources.length === 0 ? nothing : isLoading ? 'Loading…' : 'No output yet.'}
          filters={
            <>
              {filters}
              <label>
                Output{' '}
                <select
                  value={output}
                  onChange={({ currentTarget }) => change({ output: currentTarget.value }, { replace: true })}
                >
                  <option value="">both</option>
                  <option>stdout</option>
                  <option>stderr</option>
                </select>
              </label>
            </>
          }
        />
      </Labels.Provider>
      {children}
    </div>
  );
}

function logsOf({ allocation, task }: LogSource, types: readonly LogType[]): readonly WantedLog[] {
  const state = allocation.TaskStates?.[task];
  const finishedAt = state?.State === 'dead' ? (state.FinishedAt ?? 'unknown') : '';
  return types.map((type) => ({ allocationId: allocation.ID, nodeId: allocation.NodeID, task, type, finishedAt }));
}

/**
 * Follows the logs of tasks, which may come and go.
 * @param view - another value starts again with an empty view
 * @param output - `stdout`, `stderr`, or anything else for both
 */
function useLogs(view: string, sources: readonly LogSource[], output: string): FeedState {
  const [, setDrawn] = useState(0);
  const { feed, news } = useMemo(() => {
    const news = { count: 0 };
    const onChange = (): void => void (news.count += 1);
    return { feed: new LogFeed({ read: readLogEnd, now: () => performance.now(), onChange }), news };
  }, [view]);
  const types: readonly LogType[] = output === 'stdout' || output === 'stderr' ? [output] : ['stdout', 'stderr'];
  const logs = sources.flatMap((source) => logsOf(source, types));
  useMemo(() => feed.follow(logs), [feed, JSON.stringify(logs)]);
  useEffect(() => {
    const leave = new AbortController();
    let drawn = news.count;
    runWhileVisible((signal) => {
      const tick = (): void => {
        void feed.poll(signal);
        if (drawn !== news.count) setDrawn((count) => count + 1);
        drawn = news.count;
      };
      const timer = setInterval(tick, TICK_MS);
      signal.addEventListener('abort', () => clearInterval(timer));
      tick();
    }, leave.signal);
    return () => leave.abort();
  }, [feed]);
  return feed.state;
}
