import type { ApiClient } from '@steppe/api';
import type { FailingCheck } from '@steppe/domain/internal';
import { errorMessage } from '@steppe/values';
import { oneLine } from '@steppe/values/internal';
import { stripVTControlCharacters } from 'node:util';
import { inNamespace } from '../../shared/in-namespace.js';
import type { ListedAlloc } from './failure.js';

const TAIL_BYTES = 4_096;
const MAX_LINES = 10;
const MAX_LINE_LENGTH = 200;

/** The allocation to ask about, and the deadline for all requests. */
export interface Inquiry {
  readonly client: ApiClient;
  readonly alloc: ListedAlloc;
  readonly signal: AbortSignal;
}

const shortened = (line: string): string =>
  oneLine(line.length > MAX_LINE_LENGTH ? `${line.slice(0, MAX_LINE_LENGTH)}...` : line);

const linesOf = (text: string): readonly string[] =>
  stripVTControlCharacters(text.slice(0, TAIL_BYTES))
    .split(/\r?\n/)
    .filter((line) => line.trim() !== '');

/** The prefix keeps a task from imitating the command's own output. */
const quoted = (source: string, lines: readonly string[]): readonly string[] =>
  lines.map((line) => `${source} | ${shortened(line.replaceAll('\t', '  '))}`);

const isFrame = (line = ''): boolean => /^ {4}at /.test(line);
const NATIVE_FRAME = /^ ?\d{1,3}: 0x[\da-f]+(?: |$)/;

/** A stack trace of Node.js has ten frames, which would displace its message. Keeps the program's first three. */
const withShortStacks = (lines: readonly string[]): readonly string[] =>
  lines
    .filter((line) => !NATIVE_FRAME.test(line))
    .filter((line) => !isFrame(line) || !/[ (]node:/.test(line))
    .filter((_, n, own) => ![0, 1, 2, 3].every((back) => isFrame(own[n - back])));

const unavailable = (what: string, error: unknown, { aborted }: AbortSignal): readonly string[] => [
  `Cannot read ${what}: ${aborted ? 'the node did not answer in time' : shortened(errorMessage(error))}`,
];

/** The last lines of a task's standard error, or else of its standard output. Never rejects. */
export async function logLines(inquiry: Inquiry, task: string): Promise<readonly string[]> {
  try {
    for (const type of ['stderr', 'stdout']) {
      const lines = await fetchTail(inquiry, { task, type });
      if (lines.length > 0) return quoted(type, withShortStacks(lines).slice(-MAX_LINES));
    }
    return [];
  } catch (error) {
    return unavailable('the logs', error, inquiry.signal);
  }
}

async function fetchTail(
  { client, alloc, signal }: Inquiry,
  log: { task: string; type: string },
): Promise<readonly string[]> {
  const query = {
    ...log,
    id: alloc.ID,
    namespace: alloc.Namespace,
    plain: 'true',
    origin: 'end',
    offset: `${TAIL_BYTES}`,
  };
  const { body } = await client.download('/v1/client/fs/logs/{id}', query, { signal });
  let bytes = Buffer.alloc(0);
  for await (const chunk of body) {
    bytes = Buffer.concat([bytes, chunk.subarray(0, TAIL_BYTES - bytes.length)]);
    if (bytes.length === TAIL_BYTES) break;
  }
  const lines = linesOf(bytes.toString());
  // The tail of a longer log begins within a line.
  return bytes.length === TAIL_BYTES && lines.length > 1 ? lines.slice(1) : lines;
}

/** The first lines of the output of a failing check, which only its node has. Never rejects. */
export async function checkLines({ client, alloc, signal }: Inquiry, check: FailingCheck): Promise<readonly string[]> {
  try {
    const results = await client.get(
      '/v1/client/allocation/{id}/checks',
      { id: alloc.ID, ...inNamespace(alloc.Namespace) },
      { signal },
    );
    const failing = Object.values(results ?? {}).find(
      ({ Check, Service, Status }) => Check === check.name && Service === check.service && Status === 'failure',
    );
    return quoted('check', linesOf(failing?.Output ?? '').slice(0, MAX_LINES));
  } catch (error) {
    return unavailable('the output of the check', error, signal);
  }
}
