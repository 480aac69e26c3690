import {
  bytes,
  defineRoute,
  type AnyHttpRoute,
  type ApiRequest,
  type HttpRouteContribution,
  type Query,
  type Reply,
} from '@steppe/http';
import { oneOf } from '@steppe/http/schema';
import { decodePprof, type Profiler } from '@steppe/profiling';
import { parseProfileInteger } from '@steppe/profiling/internal';
import { errorMessage, isSteppeError, parseGoInt } from '@steppe/values';
import { escapeHtml } from '@steppe/values/internal';
import { PROFILE_QUERY } from './profile-query.js';
import { profileReply } from './profile-reply.js';

/** The duration of a CPU profile without `seconds`, as in Go. */
const PROFILE_SECONDS = 30;
const TRACE_SECONDS = 1;

/** An error in the format of Go's own handler: with a line break, and a header that identifies its origin. */
class PprofFailure extends Error {
  readonly status: number;

  constructor(status: number, text: string) {
    super(text);
    this.status = status;
  }
}

/**
 * `/debug/pprof/*`: the paths that all tools for Go profiles use, without ACL checks. They only exist if the agent was
 * started with `enable_debug`.
 * @see https://pkg.go.dev/net/http/pprof
 */
export class DebugPprofRoutes implements HttpRouteContribution {
  readonly routes: readonly AnyHttpRoute[];
  readonly #profiler: Profiler;

  constructor({ enabled }: { readonly enabled: boolean }, { profiler }: { readonly profiler: Profiler }) {
    this.#profiler = profiler;
    const route = defineRoute({
      path: '/debug/pprof/*',
      methods: 'any',
      summary: 'Read runtime profiles at the paths that Go tools use; requires enable_debug.',
      describes: {
        path: { '*': oneOf('cmdline', 'profile', 'symbol', 'trace', ...profiler.names) },
        query: PROFILE_QUERY,
        reply: [{ media: 'application/octet-stream' }, { media: 'text/plain' }],
      },
      acl: undefined,
      handle: (request: ApiRequest<undefined>) => this.#handle(request),
    });
    this.routes = enabled ? [route] : [];
  }

  async #handle({ path, query, signal }: ApiRequest<undefined>): Promise<Reply> {
    const name = path['*'] ?? '';
    try {
      switch (name) {
        case '':
          return await this.#renderIndex();
        case 'cmdline':
          return profileReply(this.#profiler.cmdline());
        case 'symbol':
          return bytes('num_symbols: 1\n', { 'Content-Type': 'text/plain; charset=utf-8' });
        case 'profile': {
          const seconds = Number(parseGoInt(query.get('seconds')) ?? 0n);
          const options = { seconds: seconds > 0 ? seconds : PROFILE_SECONDS, signal };
          return await runCapture('CPU profiling', async () => profileReply(await this.#profiler.profile(options)));
        }
        case 'trace': {
          const seconds = Number(query.get('seconds'));
          const options = { seconds: seconds > 0 ? seconds : TRACE_SECONDS, signal };
          return await runCapture('tracing', async () => profileReply(await this.#profiler.trace(options)));
        }
        default:
          return await this.#lookup(name, query, signal);
      }
    } catch (error) {
      if (!(error instanceof PprofFailure)) throw error;
      const headers = { 'Content-Type': 'text/plain; charset=utf-8', 'X-Go-Pprof': '1' };
      return bytes(`${error.message}\n`, headers, error.status);
    }
  }

  async #lookup(name: string, query: Query, signal: AbortSignal): Promise<Reply> {
    if (!this.#profiler.names.includes(name)) throw new PprofFailure(404, 'Unknown profile');
    const debug = parseProfileInteger(query.get('debug'));
    const gc = parseProfileInteger(query.get('gc'));
    const deltaSeconds = deltaOf(query, debug);
    return profileReply(await this.#profiler.lookup(name, { debug, gc, deltaSeconds, signal }));
  }

  async #renderIndex(): Promise<Reply> {
    const rows: string[] = [];
    for (const name of this.#profiler.names) {
      const { samples } = decodePprof((await this.#profiler.lookup(name)).bytes);
      const count = samples.reduce((sum, { values }) => sum + (values[0] ?? 0), 0);
      const title = escapeHtml(name);
      rows.push(`<tr><td>${count}<td><a href="${title}?debug=1">${title}</a>`);
    }
    const page = `<!doctype html>
<title>/debug/pprof/</title>
<h1>/debug/pprof/</h1>
<table><tr><th>Count<th>Profile
${rows.join('\n')}
</table>
<p><a href="cmdline">cmdline</a>, <a href="profile">profile</a> (CPU, ${PROFILE_SECONDS} s or <code>seconds</code>),
<a href="trace">trace</a> (${TRACE_SECONDS} s or <code>seconds</code>)</p>
`;
    return bytes(page, { 'Content-Type': 'text/html; charset=utf-8', 'X-Content-Type-Options': 'nosniff' });
  }
}

/** Go: with `seconds`, a lookup returns the changes during that time. 0 disables this. */
function deltaOf(query: Query, debug: number): number {
  const text = query.get('seconds');
  if (text === '') return 0;
  const seconds = Number(parseGoInt(text) ?? 0n);
  if (seconds <= 0) throw new PprofFailure(400, 'invalid value for "seconds" - must be a positive integer');
  if (debug !== 0) throw new PprofFailure(400, 'seconds and debug params are incompatible');
  return seconds;
}

async function runCapture(what: string, capture: () => Promise<Reply>): Promise<Reply> {
  try {
    return await capture();
  } catch (error) {
    if (!isSteppeError(error)) throw error;
    throw new PprofFailure(500, `Could not enable ${what}: ${errorMessage(error)}`);
  }
}
