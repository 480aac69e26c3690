import type { CliCommand } from '@steppe/extension';
import { MockServer } from '@steppe/testing';
import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import { Readable } from 'node:stream';
import type { CliIo } from '../shared/cli-io.js';
import { runCli } from '../dispatch/main-command.js';

/** A request that the agent received. */
export interface SeenRequest {
  readonly method: string;
  readonly path: string;
  readonly query: Readonly<Record<string, string>>;
  readonly body: unknown;
}

/** A reply: status, headers and a body, which is sent as JSON unless it is a string, bytes or a stream of bytes. */
export interface ScriptedReply {
  readonly status?: number;
  readonly index?: number;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: unknown;
}

type Handler = (request: SeenRequest) => ScriptedReply | Promise<ScriptedReply>;

/** Handlers by method and path, such as `GET /v1/jobs`, or `*` for all others. A value that is not a function is the body of a successful reply. */
export type Script = Readonly<Record<string, Handler | object | null>>;

export interface CliResult {
  readonly code: number;
  readonly out: string;
  readonly error: string;
  /** Pages that were opened in a browser; missing if there were none. */
  readonly pages?: readonly string[];
}

/** Environment in which a command runs. */
interface Where {
  readonly isTerminal?: boolean;
  readonly environment?: CliIo['environment'];
  readonly onInterrupt?: CliIo['onInterrupt'];
  /** Commands besides the built-in ones. */
  readonly commands?: readonly CliCommand[];
}

export interface ScriptedAgent {
  readonly address: string;
  /** For upgrades to WebSockets. */
  readonly server: Server;
  readonly requests: readonly SeenRequest[];
  /** Requests as `METHOD /path?query`, in order. */
  readonly seen: () => readonly string[];
  /** Runs `steppe <words> -address=… <args>` with this agent's address. */
  readonly run: (words: string, args?: readonly string[], input?: string, where?: Where) => Promise<CliResult>;
  readonly stop: () => Promise<void>;
}

/** Starts an HTTP server in this process with scripted replies; unknown routes get 404. */
export async function startScriptedAgent(script: Script): Promise<ScriptedAgent> {
  const requests: SeenRequest[] = [];
  const respond = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const seen = await seenRequest(request);
    requests.push(seen);
    const { [`${seen.method} ${seen.path}`]: entry = script['*'] } = script;
    const reply = entry === undefined ? { status: 404, body: 'Invalid' } : await answer(entry, seen);
    const { status = 200, index = 7, headers = {}, body = {} } = reply;
    response.writeHead(status, { 'X-Nomad-Index': `${index}`, ...headers });
    if (body instanceof Readable) body.pipe(response);
    else response.end(typeof body === 'string' || Buffer.isBuffer(body) ? body : JSON.stringify(body));
  };
  const server = await MockServer.start((request, response) => void respond(request, response));
  const address = server.url;
  return {
    address,
    server: server.raw,
    requests,
    seen: () =>
      requests.map(({ method, path, query }) => {
        const search = new URLSearchParams(query).toString();
        return `${method} ${path}${search === '' ? '' : `?${search}`}`;
      }),
    run: (words, args = [], input = '', where = {}) =>
      runInMemory([...words.split(' '), `-address=${address}`, ...args], input, where),
    stop: () => server.close(),
  };
}

const answer = async (entry: Handler | object | null, seen: SeenRequest): Promise<ScriptedReply> =>
  typeof entry === 'function' ? (entry as Handler)(seen) : { body: entry };

async function seenRequest(request: IncomingMessage): Promise<SeenRequest> {
  const chunks: Buffer[] = [];
  for await (const chunk of request as AsyncIterable<Buffer>) chunks.push(chunk);
  const url = new URL(request.url ?? '', 'http://agent');
  const body = Buffer.concat(chunks).toString();
  return {
    method: request.method ?? '',
    path: decodeURIComponent(url.pathname),
    query: Object.fromEntries(url.searchParams),
    body: body === '' ? undefined : JSON.parse(body),
  };
}

/** Runs a command and captures its output. */
export async function runInMemory(
  argv: readonly string[],
  input = '',
  { isTerminal = false, environment = {}, commands = [], onInterrupt = () => () => undefined }: Where = {},
): Promise<CliResult> {
  const out: Buffer[] = [];
  const pages: string[] = [];
  let error = '';
  const io: CliIo = {
    writeOut: (text) => void out.push(Buffer.from(text)),
    isTerminal,
    isInputTerminal: isTerminal,
    writeError: (text) => {
      error += Buffer.from(text).toString();
    },
    written: () => Promise.resolve(),
    onInterrupt,
    input: async function* () {
      yield await Promise.resolve(Buffer.from(input));
    },
    openPage: (url) => {
      pages.push(url);
      return Promise.resolve();
    },
    environment,
    runAgentCommand: () => Promise.reject(new Error('this test must not start an agent')),
  };
  const code = await runCli(argv, io, commands);
  const opened = pages.length === 0 ? {} : { pages };
  return { code, out: Buffer.concat(out).toString(), error, ...opened };
}
