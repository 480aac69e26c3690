import { LOG_LEVELS, parseLogLevel, type Clock, type LogLevel } from '@steppe/runtime';
import { HttpRefusal, type HttpExchange } from '@steppe/runtime/internal';
import { parseGoBool } from '@steppe/values';
import { FollowStream, type FollowOptions } from '../follow/follow-stream.js';
import type { FollowEncoding } from '../follow/item-writer.js';
import type { FeedDeps } from '../follow/log-feed.js';
import { parseFollowParameters, type FollowQuery, type InvalidParameter } from './follow-parameters.js';
import { acceptedEncoding, CONTENT_TYPES, resumedAt, selectedRecords } from './follow-request.js';

const FORMATS: ReadonlyMap<string, FollowEncoding> = new Map([
  ['text', 'plain'],
  ['ndjson', 'ndjson'],
  ['events', 'events'],
]);

/** Streams the log to one reader until the records end or the signal aborts. */
export async function serveLog(exchange: HttpExchange, deps: FeedDeps): Promise<void> {
  const { request, response, signal } = exchange;
  const options = optionsOf(exchange, deps.hub.level, deps.clock);
  response.writeHead(200, {
    'Content-Type': `${CONTENT_TYPES[options.encoding]}; charset=utf-8`,
    'X-Content-Type-Options': 'nosniff',
    // Compression middleware and nginx would hold records back.
    'Cache-Control': 'no-store, no-transform',
    'X-Accel-Buffering': 'no',
    // An idle connection would delay the shutdown of the server.
    ...(request.httpVersionMajor === 1 ? { Connection: 'close' } : {}),
  });
  response.flushHeaders();
  await new FollowStream(options, deps).run(
    { write: (bytes) => response.write(bytes), onDrain: (callback) => void response.once('drain', callback) },
    { signal },
  );
  // A reader that has missed records must not see a regular end.
  if (signal.aborted) response.destroy();
  else response.end();
}

function optionsOf({ request, query: search }: HttpExchange, ownLevel: LogLevel, clock: Clock): FollowOptions {
  const query = followQuery(search);
  const level = parseLogLevel(query.get('level') || ownLevel);
  if (level === undefined) throw notOneOf('level', query.get('level'), LOG_LEVELS);
  const format = query.get('format');
  const encoding = format === '' ? (acceptedEncoding(request.headers.accept ?? '') ?? 'plain') : FORMATS.get(format);
  if (encoding === undefined) throw notOneOf('format', format, [...FORMATS.keys()]);
  const resumed = resumedAt(String(request.headers['last-event-id'] ?? ''), invalid);
  const records = selectedRecords(parseFollowParameters(query), resumed, clock);
  return { ...records, level, encoding, json: query.flag('json', false), location: false };
}

function followQuery(search: URLSearchParams): FollowQuery {
  const get = (name: string): string => search.get(name) ?? '';
  return {
    get,
    all: (name) => search.getAll(name),
    below: (prefix) =>
      [...search].filter(([name]) => name.startsWith(prefix)).map(([name, text]) => [name.slice(prefix.length), text]),
    flag: (name, fallback) => {
      const value = get(name) === '' ? fallback : parseGoBool(get(name));
      if (value === undefined) throw notOneOf(name, get(name), ['true', 'false']);
      return value;
    },
    invalid,
  };
}

const invalid: InvalidParameter = (label, reason) => new HttpRefusal(400, `invalid ${label}: ${reason}`);

const notOneOf = (label: string, text: string, valid: readonly string[]): Error =>
  invalid(label, `it must be one of ${valid.join(', ')}, got ${JSON.stringify(text)}`);
