import type { Page, ParametersAt, ReplyAt, RequestParameters } from '@steppe/api';
import { ConnectionFailed, reportIn, UnexpectedResponse } from '@steppe/api';
import { useEffect, useState } from 'preact/hooks';
import { client } from './client.js';
import { readWithTimeout, NOT_RESPONDING } from './read-with-timeout.js';
import { onSession, token } from './session.js';
import { hasAcl } from './use-allowed.js';
import { whileVisible } from './while-visible.js';

/** A value that blocking queries keep up to date. A failed read keeps the last value. */
export interface Live<T> {
  readonly value: T | undefined;
  /** Why the value may be out of date; absent if it is not. */
  readonly problem?: string;
  /** Status of the error response, such as 403. */
  readonly status?: number;
  /** Where the next page starts; absent on the last one. */
  readonly nextToken?: string;
}

/** Two windows side by side have six connections to a server, and each may also show a log. */
const MAX_WAITING = 2;
/** Wait time of a blocking query, seconds. Other requests may need its connection. */
const WAIT_S = 10;
/** Pause after each change, milliseconds: nobody can read faster, and a busy region changes all the time. */
const REST_MS = 500;
/** Polling interval when no connection is free for a blocking query, milliseconds. */
const PAUSE_MS = 3_000;
/** Status with which a client agent refuses a server-only route. Retrying is pointless. */
const NOT_IMPLEMENTED = 501;
let waiting = 0;

const changes = new EventTarget();
/** Refreshes all polled values, so that users see their own changes immediately. */
export const refreshAll = (): void => void changes.dispatchEvent(new Event('change'));

/** Waits, at most until the user changes something or leaves. */
const pause = (ms: number, signal: AbortSignal): Promise<void> =>
  new Promise((resolve) => {
    const over = new AbortController();
    const end = (): void => {
      clearTimeout(timer);
      over.abort();
      resolve();
    };
    const timer = setTimeout(end, ms);
    signal.addEventListener('abort', end, { signal: over.signal });
    changes.addEventListener('change', end, { signal: over.signal });
  });

/**
 * Reads a value.
 * @param change - parameters of a blocking query; empty for the current value
 */
type Read<T> = (change: { readonly index?: number; readonly wait?: string }, signal: AbortSignal) => Promise<Page<T>>;

/** Watches a value of the API. @param path - `undefined` for none yet */
export function useLive<P extends string>(
  path: P | undefined,
  parameters?: ParametersAt<'get', P>,
): Live<ReplyAt<'get', P>> {
  const read: Read<ReplyAt<'get', P>> = (change, signal) =>
    client.page(path as P, { ...(parameters as RequestParameters), ...change } as never, { signal });
  return useWatch(JSON.stringify([path, parameters]), path === undefined ? undefined : read);
}

/** Watches a value that takes several requests. @param key - changes with what is read */
export function useWatch<T>(key: string, read: Read<T> | undefined): Live<T> {
  const [live, setLive] = useState<Live<T>>({ value: undefined });
  const [session, setSession] = useState(0);
  useEffect(() => onSession(() => setSession((count) => count + 1)), []);
  useEffect(() => {
    const leave = new AbortController();
    setLive({ value: undefined });
    if (read !== undefined) whileVisible((signal) => void follow(read, { show: setLive, signal }), leave.signal);
    return () => leave.abort();
  }, [key, session]);
  return live;
}

async function follow<T>(
  read: Read<T>,
  { show, signal }: { show: (update: (last: Live<T>) => Live<T>) => void; signal: AbortSignal },
): Promise<void> {
  let index = 0;
  while (!signal.aborted) {
    const mayWait = index > 0 && waiting < MAX_WAITING;
    if (index > 0 && !mayWait) await pause(PAUSE_MS, signal);
    if (mayWait) waiting += 1;
    try {
      const change = mayWait ? { index, wait: `${WAIT_S}s` } : {};
      const page = await readWithTimeout((attempt) => read(change, attempt).catch(reported<T>), {
        signal,
        expectedMs: mayWait ? WAIT_S * 1_000 : 0,
        onSilence: () => show(({ value }) => ({ value, problem: NOT_RESPONDING })),
      });
      const { value, nextToken } = page;
      show(() => ({ value, ...(nextToken === undefined ? {} : { nextToken }) }));
      await pause(page.index === undefined ? PAUSE_MS : REST_MS, signal);
      index = page.index ?? 0;
    } catch (error) {
      if (signal.aborted) return;
      const failure = failureOf(error);
      show(({ value }) => ({
        // The last state of a deleted object is of no use.
        value: failure.status === 404 ? undefined : value,
        ...failure,
      }));
      if (failure.status === NOT_IMPLEMENTED) return;
      index = 0;
      await pause(PAUSE_MS, signal);
    } finally {
      if (mayWait) waiting -= 1;
    }
  }
}

/** Health routes report an unhealthy state with an error status. @throws every other error */
const reported = <T>(error: unknown): Page<T> => ({ value: reportIn(error) as T });

/** Reasons whose text is that of Nomad's API, by their code. */
const KNOWN: Readonly<Record<string, string>> = {
  NODE_UNREACHABLE: 'The node is not connected to the servers.',
  SERVER_ONLY: 'The agent that serves this page is not a server.',
  RPC_UNREACHABLE: 'The request could not be forwarded: the target agent is unreachable.',
  REGION_UNKNOWN: 'No server of this region can be reached.',
};

/** Why a read failed. */
export const failureOf = (error: unknown): Pick<Live<never>, 'problem' | 'status'> => ({
  problem: problemOf(error),
  ...(error instanceof UnexpectedResponse ? { status: error.status } : {}),
});

/** A message for users, for any error. */
export function problemOf(error: unknown): string {
  if (error instanceof ConnectionFailed) return 'The agent cannot be reached.';
  if (error instanceof UnexpectedResponse) {
    const known = KNOWN[error.code];
    if (known !== undefined) return known;
    const text = error.body.trim();
    if (text === 'Permission denied' && hasAcl)
      return token() === '' ? 'A token is required.' : 'Your token does not allow this.';
    return text || `The agent responded with status ${error.status}.`;
  }
  return error instanceof Error && error.message !== '' ? error.message : 'The agent cannot be reached.';
}
