import type { RequestParameters } from '@steppe/api';
import { errorMessage } from '@steppe/values';
import { copyPayloads } from '../../monitor/frame-payloads.js';
import { LogFollower } from '../../monitor/log-follower.js';
import type { DebugSession } from './debug-session.js';
import type { DebugTarget } from './debug-targets.js';

/** Follows the log of an agent until the capture ends. Errors are also written to the file. */
export async function captureLog(
  session: DebugSession,
  target: DebugTarget,
  options: RequestParameters,
): Promise<void> {
  const file = await session.bundle.openText(`${target.directory}/monitor.log`);
  try {
    await new LogFollower(session.client, {
      query: { ...session.query, ...options, ...nameOf(target) },
      isPlain: false,
      isFollowing: true,
      signal: session.signal,
      onLines: (lines) => file.write(lines),
      onNotice: (text) => void session.bundle.fail(`${target.directory}/monitor.log`, new Error(text)),
    }).run();
  } catch (error) {
    session.report(`Failed to follow the log of ${target.id}`, error);
    await file.write(Buffer.from(`monitor: ${errorMessage(error)}\n`));
  } finally {
    await file.close();
  }
}

/** Copies past logs of an agent, at most until the capture ends. */
export async function exportLog(session: DebugSession, target: DebugTarget, options: RequestParameters): Promise<void> {
  const file = await session.bundle.openText(`${target.directory}/monitor_export.log`);
  try {
    const query = { ...session.query, ...options, ...nameOf(target) };
    const log = await session.client.download('/v1/agent/monitor/export', query, { signal: session.signal });
    await copyPayloads(log, (bytes) => file.write(bytes));
  } catch (error) {
    if (!session.signal.aborted) session.report(`Failed to export the log of ${target.id}`, error);
    await file.write(Buffer.from(`monitor: ${errorMessage(error)}\n`));
  } finally {
    await file.close();
  }
}

/** Captures cluster events until the capture ends. If the agent has no event stream, the file contains the error. */
export async function captureEvents(session: DebugSession, index: number, topics: readonly string[]): Promise<void> {
  const start = { index: `${index}`, ...(index > 0 && { gaps: 'true' }) };
  const query = { ...session.query, ...start, ...(topics.length === 0 ? {} : { topic: topics }) };
  const file = await session.bundle.openText('cluster/eventstream.json');
  try {
    const { body } = await session.client.download('/v1/event/stream', query, { signal: session.signal });
    for await (const chunk of body) await file.write(chunk);
  } catch (error) {
    if (session.signal.aborted) return;
    session.report('Error capturing event stream', error);
    await file.write(Buffer.from(`${JSON.stringify({ Error: errorMessage(error) })}\n`));
  } finally {
    await file.close();
  }
}

const nameOf = ({ query: { node_id, server_id } }: DebugTarget): RequestParameters =>
  node_id === '' ? { server_id } : { node_id };
