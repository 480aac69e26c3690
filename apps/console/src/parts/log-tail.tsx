import { useEffect, useState } from 'preact/hooks';
import { Link } from 'wouter-preact';
import { pause } from '../data/pause.js';
import { useAllowed } from '../data/use-allowed.js';
import { runWhileVisible } from '../data/while-visible.js';
import { LineBuffer, type Line } from './logs/line-buffer.js';
import { LineText } from './logs/line-text.js';
import { LogCursor } from './logs/log-cursor.js';
import type { LogType } from './logs/log-feed.js';
import { logsLink } from './logs/logs-link.js';
import { readLogEnd } from './logs/read-log.js';

const TAIL_BYTES = 8 * 1_024;
/** A task that restarts writes more, milliseconds. */
const REFRESH_MS = 10_000;

interface LogTailProps {
  readonly allocationId: string;
  readonly namespace: string;
  readonly task: string;
  /** Default: 8. */
  readonly lines?: number;
}

/** The stack frames of Node.js itself would push the message of an error out of view. */
const isInternalFrame = (text: string): boolean =>
  text.trimStart().startsWith('at ') && text.includes('node:internal/');

async function readTail(allocationId: string, task: string, signal: AbortSignal): Promise<readonly Line<LogType>[]> {
  for (const type of ['stderr', 'stdout'] as const) {
    const cursor = new LogCursor(TAIL_BYTES);
    const { text } = await cursor.advance((bytes) => readLogEnd({ allocationId, task, type }, bytes, signal));
    const buffer = new LineBuffer<LogType>();
    buffer.write(type, text);
    const lines = buffer.lines.filter((line) => line.text.trim() !== '' && !isInternalFrame(line.text));
    if (lines.length > 0) return lines;
  }
  return [];
}

/** The last lines of a task's stderr, or else of its stdout. Nothing if there are none, or if they cannot be read. */
export function LogTail({ allocationId, namespace, task, lines: count = 8 }: LogTailProps) {
  const isAllowed = useAllowed(`NsOpAnyOf ${namespace} read-logs read-fs`);
  const [lines, setLines] = useState<readonly Line<LogType>[]>([]);
  useEffect(() => {
    setLines([]);
    if (!isAllowed || task === '') return;
    const leave = new AbortController();
    const refresh = async (signal: AbortSignal): Promise<void> => {
      while (!signal.aborted) {
        const tail = await readTail(allocationId, task, signal).catch(() => undefined);
        if (tail !== undefined && !signal.aborted) setLines(tail);
        await pause(REFRESH_MS, signal);
      }
    };
    runWhileVisible((signal) => void refresh(signal), leave.signal);
    return () => leave.abort();
  }, [allocationId, task, isAllowed]);
  const type = lines[0]?.origin;
  if (type === undefined) return null;
  return (
    <figure class="log-tail">
      <figcaption>
        <span>{`${type} of ${task}`}</span>
        <Link href={logsLink(allocationId, task)}>View logs</Link>
      </figcaption>
      <pre tabIndex={0}>
        <code>
          {lines.slice(-count).map((line, at) => (
            <LineText key={at} of={line} />
          ))}
        </code>
      </pre>
    </figure>
  );
}
