import { UnexpectedResponse, type ApiClient, type RequestParameters } from '@steppe/api';
import { FrameReader } from '@steppe/log-stream';
import { SystemClock } from '@steppe/runtime';
import { AbortScope } from '@steppe/runtime/internal';
import { LogPosition, OUTPUT_IS_MISSING } from '../job/logs/log-position.js';
import type { CliIo } from '../shared/cli-io.js';
import { Tail, TAIL_IS_CUT, WHOLE_FILE, type StartPosition } from './tail.js';

/** A file that is shorter than its tail counts as complete when nothing has arrived for this long. */
const QUIET_MS = 250;
/** The same once the task has finished. Long enough for agents to check for new output several times. */
const SILENCE_MS = 1_000;

interface Copy {
  readonly path: string;
  readonly query: RequestParameters;
  readonly start: StartPosition;
  readonly signal: AbortSignal;
  /** Output for the bytes; default standard output. */
  readonly write?: (bytes: Uint8Array) => void;
  /** Aborts when the file no longer grows; copying then ends after the remaining content. Absent: the stream ends by itself. */
  readonly ended?: AbortSignal;
}

/**
 * Writes the content of a stream of frames until it ends or the signal aborts.
 * @throws at the end of a log that is not followed, if a part of it was deleted before it was read
 */
export async function copyFrames(client: ApiClient, copy: Copy, io: CliIo): Promise<void> {
  const { path, query, write = io.writeOut, ended } = copy;
  const scope = new AbortScope({ signals: [copy.signal] });
  const { signal } = scope;
  const reader = new FrameReader();
  const position = new LogPosition();
  let [hasGap, isDeleted] = [false, false];
  let { start } = copy;
  let tail: Tail | undefined;
  let earlier: StartPosition | undefined;
  const isFollowing = query['follow'] === 'true';
  /** Without following, a tail is all that is printed, however fast the file grows. */
  const isDone = (): boolean =>
    earlier !== undefined || (!isFollowing && start.lines !== undefined && tail === undefined);
  let quiet: NodeJS.Timeout | undefined;
  const awaitSilence = (): void => {
    if (ended?.aborted === true) scope.setDeadline({ clock: new SystemClock(), timeoutMs: SILENCE_MS });
  };
  const endTail = (): void => {
    clearTimeout(quiet);
    const last = tail?.lastLines();
    if (last === undefined) return;
    [tail, earlier] = [undefined, last.earlier];
    if (last.isCut) io.writeError(`${TAIL_IS_CUT}\n`);
    for (const { data } of last.parts) write(data);
  };
  try {
    // A stream does not tell where the old content ends, so the first output of an empty file would pass for its tail.
    if (isFollowing && start.lines !== undefined && (await isEmpty(client, copy))) start = WHOLE_FILE;
    if (start.lines !== undefined) tail = new Tail(start.offset, start.lines);
    const { body } = await client.download(path, { ...query, origin: start.origin, offset: start.offset }, { signal });
    awaitSilence();
    ended?.addEventListener('abort', awaitSilence, { once: true });
    for await (const chunk of body) {
      const frames = reader.push(chunk);
      const hasData = frames.some(({ data }) => data.length > 0);
      if (hasData) scope.clearDeadline();
      for (const frame of frames) {
        const { data, fileEvent } = frame;
        if (position.advance(frame).hasGap) {
          hasGap = true;
          // The newline keeps the halves of two lines apart.
          if (tail === undefined) write(Buffer.from('\n'));
          io.writeError(`${OUTPUT_IS_MISSING}\n`);
        }
        if (tail === undefined && data.length > 0) write(data);
        tail?.push(frame);
        // A heartbeat or an event shows that a followed file has no more.
        if (tail?.isFull === true || (isFollowing && data.length === 0)) endTail();
        if (isDone()) break;
        if (fileEvent !== '') io.writeError(`${fileEvent}\n`);
        isDeleted = fileEvent === 'file deleted';
      }
      if (isDone()) break;
      clearTimeout(quiet);
      if (tail !== undefined && isFollowing) quiet = setTimeout(endTail, QUIET_MS);
      // Backpressure: keeps memory bounded when the terminal is slow.
      await io.written();
      if (hasData) awaitSilence();
    }
    if (!isDone()) reader.end();
    if (!isDone() && isFollowing && !isDeleted) await throwEarlyEnd(client, copy);
  } catch (error) {
    // An interrupt aborts requests, so their errors are expected.
    if (!signal.aborted) throw error;
  } finally {
    scope.release();
    ended?.removeEventListener('abort', awaitSilence);
    endTail();
  }
  if (earlier !== undefined) await copyFrames(client, { ...copy, start: earlier }, io);
  else if (hasGap && !isFollowing)
    throw new Error('the log is incomplete, because it was rotated faster than it was read');
}

async function isEmpty(client: ApiClient, { path, query, signal }: Copy): Promise<boolean> {
  const { body } = await client.download(path, { ...query, follow: 'false', origin: 'end', offset: 1 }, { signal });
  const reader = new FrameReader();
  for await (const chunk of body) if (reader.push(chunk).some(({ data }) => data.length > 0)) return false;
  reader.end();
  return true;
}

/** A stream ends silently when its agent stops, or its token loses the permission, which a second request shows. */
async function throwEarlyEnd(client: ApiClient, copy: Copy): Promise<never> {
  try {
    await isEmpty(client, copy);
  } catch (error) {
    if (error instanceof UnexpectedResponse && error.status === 403) throw error;
  }
  throw new Error('the agent has ended the stream, perhaps because it stops');
}
