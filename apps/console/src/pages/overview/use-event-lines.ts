import type { Events } from '@steppe/api';
import { UnexpectedResponse } from '@steppe/api';
import { useEffect, useState } from 'preact/hooks';
import { client } from '../../data/client.js';
import { pause } from '../../data/pause.js';
import { onSession } from '../../data/session.js';
import type { Live } from '../../data/live-query.js';
import { failureOf } from '../../data/problem-of.js';
import { runWhileConnected } from '../../data/while-connected.js';
import type { EventLine } from './event-lines.js';
import { withEvents } from './event-lines.js';

const PAUSE_MS = 3_000;
/** A stream with nothing to replay is silent. After this time, the list counts as empty. */
const REPLAY_MS = 1_500;
/** Evaluations and allocations of a busy region would push out everything else. */
const OF_JOBS = ['Job', 'Deployment'];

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

type Lines = Live<readonly EventLine[]>;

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
export function useEventLines(): Lines {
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
