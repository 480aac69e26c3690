import { useEffect, useMemo, useState } from 'preact/hooks';
import { runWhileVisible } from '../../data/while-visible.js';
import type { FeedState, LogType, WantedLog } from './log-feed.js';
import { LogFeed } from './log-feed.js';
import type { LogSource } from './log-sources.js';
import { readLogEnd } from './read-log.js';

/** How often due logs are read and new lines are drawn, milliseconds. */
const TICK_MS = 200;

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
export function useLogs(view: string, sources: readonly LogSource[], output: string): FeedState {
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
