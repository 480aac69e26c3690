import { UnexpectedResponse, type Events } from '@steppe/api';
import { History } from 'lucide-preact';
import { useEffect, useState } from 'preact/hooks';
import { Link } from 'wouter-preact';
import { client } from '../../data/client.js';
import type { Live } from '../../data/live-query.js';
import { pause } from '../../data/pause.js';
import { failureOf } from '../../data/problem-of.js';
import { onSession } from '../../data/session.js';
import { runWhileConnected } from '../../data/while-connected.js';
import { Card } from '../../parts/card.js';
import { Empty } from '../../parts/empty.js';
import { Loading } from '../../parts/loading.js';
import { Moment } from '../../parts/moment.js';
import { withEvents, type EventLine } from './event-lines.js';

const PAUSE_MS = 3_000;
/** A stream with nothing to replay is silent. After this time, the list counts as empty. */
const REPLAY_MS = 1_500;
/** Evaluations and allocations of a busy region would push out everything else. */
const OF_JOBS = ['Job', 'Deployment'];

type Lines = Live<readonly EventLine[]>;

/** The latest changes of jobs, deployments and nodes. Servers may have their event stream disabled, which is not an error. */
export function RecentEvents() {
  const { value: lines, problem } = useEventLines();
  return (
    <Card title="Recent events">
      {problem === undefined ? null : <p class="quiet">New events are not shown. {problem}</p>}
      {problem === undefined && lines === undefined ? <Loading /> : null}
      {problem === undefined && lines?.length === 0 ? (
        <Empty icon={History} title="No recent events">
          <p>Changes of jobs, deployments and nodes appear here.</p>
        </Empty>
      ) : null}
      {lines === undefined || lines.length === 0 ? null : (
        <ul class="rows event-rows">
          {lines.map(({ key, tone, subject, href, text, atMs, isUndated }) => (
            <li key={key}>
              <span class={`subject dotted tone-${tone}`}>
                <Link href={href} title={subject}>
                  {subject}
                </Link>
              </span>
              <span class="cause" title={text}>
                {text}
              </span>
              <span class="when">{isUndated === true ? null : <Moment at={atMs} />}</span>
            </li>
          ))}
        </ul>
      )}
    </Card>
  );
}

const isDenied = (error: unknown): boolean => error instanceof UnexpectedResponse && error.status === 403;

/** Opens the widest stream that the token allows. Many tokens are for a single namespace, which then has to be named. */
async function* streamEvents(signal: AbortSignal): AsyncGenerator<Events> {
  const open = (namespace: string, topic: readonly string[]) =>
    client.stream('/v1/event/stream', { namespace, topic }, { signal });
  try {
    yield* open('*', [...OF_JOBS, 'Node']);
  } catch (error) {
    if (!isDenied(error)) throw error;
    const [first, ...others] = await client.get('/v1/namespaces', {}, { signal });
    if (first === undefined) throw error;
    yield* open(others.length === 0 ? first.Name : '*', OF_JOBS);
  }
}

async function follow(show: (update: (last: Lines) => Lines) => void, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    const replayed = setTimeout(() => signal.aborted || show(({ value = [] }) => ({ value })), REPLAY_MS);
    try {
      for await (const { Events: batch = [] } of streamEvents(signal)) {
        show(({ value = [] }) => ({ value: withEvents(value, batch) }));
      }
      show(({ value = [] }) => ({ value }));
    } catch (error) {
      if (signal.aborted) return;
      show(({ value }) => ({ value: isDenied(error) ? undefined : value, ...failureOf(error) }));
      if (isDenied(error)) return;
    } finally {
      clearTimeout(replayed);
    }
    await pause(PAUSE_MS, signal);
  }
}

/** The latest changes of jobs, deployments and nodes, the newest first. */
function useEventLines(): Lines {
  const [lines, setLines] = useState<Lines>({ value: undefined });
  const [session, setSession] = useState(0);
  useEffect(() => onSession(() => setSession((count) => count + 1)), []);
  useEffect(() => {
    const leave = new AbortController();
    setLines({ value: undefined });
    runWhileConnected((signal) => void follow(setLines, signal), leave.signal);
    return () => leave.abort();
  }, [session]);
  return lines;
}
