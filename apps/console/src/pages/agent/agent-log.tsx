import { UnexpectedResponse } from '@steppe/api';
import { Lock } from 'lucide-preact';
import { useEffect, useState } from 'preact/hooks';
import { client } from '../../data/client.js';
import { failureOf } from '../../data/problem-of.js';
import { runWhileConnected } from '../../data/while-connected.js';
import { Card } from '../../parts/card.js';
import { Empty } from '../../parts/empty.js';
import { LineView } from '../../parts/line-view.js';
import { LineBuffer, type Line } from '../../parts/logs/line-buffer.js';
import { bytesOf } from '../../parts/logs/read-log.js';
import { SignInLink } from '../../parts/sign-in-link.js';
import type { Target } from './target.js';

const LEVELS = ['trace', 'debug', 'info', 'warn', 'error'] as const;
type Level = (typeof LEVELS)[number];
const HISTORY_LINES = 500;
/** Lines are drawn at most this often, milliseconds. */
const DRAW_MS = 200;
/** Delay before reconnecting, milliseconds. */
const PAUSE_MS = 3_000;
const AGENT = {};

/** Whether an error is transient. A refusal would be repeated, but an unreachable node may return. */
const canPass = (error: unknown): boolean =>
  !(error instanceof UnexpectedResponse) || error.status >= 500 || error.status === 404;

/** Colours the levels that need attention, as a terminal would. */
const highlighted = (text: string): string =>
  text.replaceAll('[ERROR]', '\u001B[1;31m$&\u001B[m').replaceAll('[WARN]', '\u001B[1;33m$&\u001B[m');

function useAgentLog(target: Target, level: Level) {
  const [lines, setLines] = useState<readonly Line<object>[]>([]);
  const [failure, setFailure] = useState<ReturnType<typeof failureOf>>();
  useEffect(() => {
    const leave = new AbortController();
    let timer: number | undefined;
    setLines([]);
    setFailure(undefined);
    const read = async (signal: AbortSignal): Promise<never> => {
      // The agent sends the last lines again.
      const buffer = new LineBuffer<object>();
      const decoder = new TextDecoder();
      let unread = '';
      const draw = (): void => {
        timer = undefined;
        buffer.write(AGENT, highlighted(unread));
        unread = '';
        setLines(buffer.lines);
      };
      const asked = { ...target, log_level: level, tail: HISTORY_LINES } as never;
      for await (const { Data = '' } of client.stream('/v1/agent/monitor', asked, { signal })) {
        unread += decoder.decode(bytesOf(Data), { stream: true });
        if (unread !== '') timer ??= window.setTimeout(draw, DRAW_MS);
        setFailure(undefined);
      }
      throw new Error('The agent has closed the connection.');
    };
    const follow = (signal: AbortSignal): void =>
      void read(signal).catch((error: unknown) => {
        if (signal.aborted) return;
        setFailure(failureOf(error));
        if (canPass(error)) setTimeout(() => signal.aborted || follow(signal), PAUSE_MS);
      });
    runWhileConnected(follow, leave.signal);
    return () => {
      leave.abort();
      window.clearTimeout(timer);
    };
  }, [JSON.stringify(target), level]);
  return { lines, failure };
}

/** Follows the log of an agent. */
export function AgentLog({ target }: { readonly target: Target }) {
  const [level, setLevel] = useState<Level>('info');
  const { lines, failure } = useAgentLog(target, level);
  return (
    <Card title="Agent log">
      {failure?.status === 403 ? (
        <Empty icon={Lock} title={failure.problem}>
          <p>
            The log needs the policy <code>agent:read</code>. <SignInLink />
          </p>
        </Empty>
      ) : (
        <LineView
          name="Lines of the agent log"
          view={JSON.stringify([target, level])}
          lines={lines}
          problems={failure?.problem === undefined ? [] : [failure.problem]}
          nothing="No messages at this level yet."
          filters={
            <label>
              Level{' '}
              <select value={level} onChange={({ currentTarget }) => setLevel(currentTarget.value as Level)}>
                {LEVELS.map((name) => (
                  <option key={name}>{name}</option>
                ))}
              </select>
            </label>
          }
        />
      )}
    </Card>
  );
}
