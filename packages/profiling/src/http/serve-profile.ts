import { HttpRefusal, type HttpExchange } from '@steppe/runtime/internal';
import { goQuote, isSteppeError, shorten } from '@steppe/values';
import { escapeHtml } from '@steppe/values/internal';
import type { IncomingMessage } from 'node:http';
import { pipeline } from 'node:stream/promises';
import type { ProfilingErrorDetail } from '../errors.js';
import { parseProfileFormat } from '../format/profile-format.js';
import type { ProfileHandlerOptions, Profiler, ProfileResult } from '../profiler/profiler.js';
import { HEAP_SNAPSHOT_HEADERS, profileHeaders } from './profile-headers.js';

/** The length of a CPU profile without `seconds`, which `go tool pprof` expects. */
const PROFILE_SECONDS = 30;

const STATUSES: ReadonlyMap<string, number> = new Map<ProfilingErrorDetail['code'], number>([
  ['PROFILE_FORMAT_INVALID', 400],
  ['CPU_PROFILE_RUNNING', 409],
  ['TRACE_RUNNING', 409],
  ['ALLOCS_PROFILE_RUNNING', 409],
  ['HEAP_SNAPSHOT_RUNNING', 409],
  ['HEAP_SNAPSHOT_REFUSED', 409],
  ['PROFILING_UNAVAILABLE', 503],
]);

const SNAPSHOT_DENIED =
  'permission denied: a heap snapshot holds secrets, so the option authorizeSnapshot must allow it';

interface ServeOptions<Request extends IncomingMessage> {
  readonly maxSeconds: number;
  readonly authorizeSnapshot: ProfileHandlerOptions<Request>['authorizeSnapshot'];
}

/** Answers with the profile that the last segment of the path names, so that the prefix does not matter. */
export async function serveProfile<Request extends IncomingMessage>(
  profiler: Profiler,
  { maxSeconds, authorizeSnapshot }: ServeOptions<Request>,
  exchange: HttpExchange<Request>,
): Promise<void> {
  try {
    if (lastSegment(exchange.path) === 'heapsnapshot') {
      const verdict: unknown = await authorizeSnapshot?.(exchange.request);
      if (verdict !== true) throw new HttpRefusal(403, SNAPSHOT_DENIED);
      const snapshot = await profiler.heapSnapshot({ signal: exchange.signal });
      return await pipeline(snapshot, exchange.response.writeHead(200, HEAP_SNAPSHOT_HEADERS));
    }
    const result = await capture(profiler, maxSeconds, exchange);
    exchange.response.writeHead(200, { ...profileHeaders(result), 'Cache-Control': 'no-store' }).end(result.bytes);
  } catch (error) {
    if (!isSteppeError(error)) throw error;
    const status = STATUSES.get(error.detail.code);
    throw status === undefined ? error : new HttpRefusal(status, error.message);
  }
}

async function capture(profiler: Profiler, maxSeconds: number, exchange: HttpExchange): Promise<ProfileResult> {
  const { path, query, signal } = exchange;
  const segment = lastSegment(path);
  if (segment === '') return indexPage(profiler.names, baseOf(exchange));
  const names = ['profile', 'trace', ...profiler.names];
  const name = names.find((each) => encodeURIComponent(each) === segment);
  if (name === undefined) {
    throw new HttpRefusal(404, `unknown profile ${goQuote(shorten(segment))}: it must be one of ${names.join(', ')}`);
  }
  const seconds = secondsOf(query, maxSeconds);
  const format = parseProfileFormat(query.get('format') || 'pprof');
  if (name === 'profile') return profiler.profile({ seconds: seconds ?? PROFILE_SECONDS, format, signal });
  if (name === 'trace') {
    if (query.get('format')) throw new HttpRefusal(400, 'a trace has only one format');
    return profiler.trace({ seconds: seconds ?? 1, signal });
  }
  const debug = digitOf(query, 'debug');
  if (debug > 0 && seconds !== undefined) throw new HttpRefusal(400, 'seconds and debug cannot be combined');
  return profiler.lookup(name, { debug, gc: digitOf(query, 'gc'), deltaSeconds: seconds ?? 0, format, signal });
}

const lastSegment = (path: string): string => path.slice(path.lastIndexOf('/') + 1);

/** Express also passes on a request for its mount point without the final slash, which relative links need. */
function baseOf({ request }: HttpExchange): string {
  const original = 'originalUrl' in request && typeof request.originalUrl === 'string' ? request.originalUrl : '';
  const segment = lastSegment(original.replace(/\?.*/s, ''));
  return segment === '' ? './' : `./${segment}/`;
}

function secondsOf(query: URLSearchParams, maxSeconds: number): number | undefined {
  const text = query.get('seconds');
  if (!text) return undefined;
  const seconds = /^(?:\d*\.)?\d+$/.test(text.slice(0, 32)) ? Number(text) : 0;
  if (seconds > 0 && seconds <= maxSeconds) return seconds;
  throw invalid('seconds', text, `a number above 0 and at most ${maxSeconds}`);
}

function digitOf(query: URLSearchParams, name: string): number {
  const text = query.get(name) || '0';
  if (!/^[012]$/.test(text)) throw invalid(name, text, '0, 1 or 2');
  return Number(text);
}

const invalid = (name: string, text: string, expected: string): HttpRefusal =>
  new HttpRefusal(400, `invalid ${name} ${goQuote(shorten(text))}: it must be ${expected}`);

/** @param base - relative URL of the handler, with a final slash */
function indexPage(names: readonly string[], base: string): ProfileResult {
  const link = (target: string, title: string): string => `<a href="${escapeHtml(base + target)}">${title}</a>`;
  const row = (name: string, title: string): string => {
    const formats = ['html', 'pprof', 'speedscope', 'collapsed'].map((format) =>
      link(`${encodeURIComponent(name)}?format=${format}`, format === 'html' ? 'flame graph' : format),
    );
    return `<li>${escapeHtml(title)}: ${formats.join(', ')}`;
  };
  const page = `<!doctype html>
<title>Profiles</title>
<h1>Profiles</h1>
<ul>
${[row('profile', 'CPU'), ...names.map((name) => row(name, name))].join('\n')}
<li>${link('trace', 'trace')}
</ul>
<p>The parameter <code>seconds</code> sets the length of a CPU profile or a trace. With it, <code>allocs</code>
also shows objects that were collected.</p>
`;
  return { bytes: Buffer.from(page), contentKind: 'html' };
}
