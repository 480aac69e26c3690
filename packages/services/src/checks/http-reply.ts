import { errorMessage } from '@steppe/values';

/** What a check needs of an HTTP response. */
export interface HttpReply {
  readonly status: number;
  /** Only for redirects. */
  readonly location?: string;
  /** The beginning of the body, or why it could not be read. Empty for status 200 and redirects. */
  readonly output: string;
}

/** Suspends until more input has arrived. */
type Reading<T> = Generator<void, T, void>;
type Headers = ReadonlyMap<string, readonly string[]>;

/** Bytes of a body that are shown. */
const MAX_OUTPUT = 3_072;
/** Bytes of all lines together. They come from a task, which must not keep the agent busy. */
const MAX_LINES_BYTES = 1_024 * 1_024;
const REDIRECTS: ReadonlySet<number> = new Set([301, 302, 303, 307, 308]);
const KEPT_HEADERS = ['content-length', 'location', 'transfer-encoding'];
const STATUS_LINE = /^HTTP\/(\d\.\d) +(\d{3})(?: |$)/;
/** A name may contain spaces, and a value everything but control characters. */
const HEADER_LINE = /^([\w!#$%&'*+.^`|~ -]+):([\t -~\x80-\xff]*)$/;

/**
 * Reads an HTTP/1 response as leniently as Go does, because health endpoints are often a few lines of shell. The parser of
 * Node.js refuses repeated lengths and extra spaces even in its lenient mode.
 */
export class HttpReplyReader {
  readonly #reading: Reading<HttpReply>;
  /** Unread bytes, one character each. */
  #input = '';
  #end: Error | undefined;
  #isClosed = false;
  #linesBytes = 0;

  /** @param method - the method of the request */
  constructor(method: string) {
    this.#reading = this.#readReply(method);
  }

  /** @returns the reply once enough has arrived. @throws an `Error` if it is not HTTP */
  push(bytes: Buffer): HttpReply | undefined {
    this.#input += bytes.toString('latin1');
    return this.#reading.next().value ?? undefined;
  }

  /** @param error - why the connection failed, if it did. @throws an `Error` if the headers are incomplete */
  end(error?: Error): HttpReply | undefined {
    this.#isClosed = error === undefined;
    this.#end = error ?? new Error('the connection was closed before the end of the response');
    return this.#reading.next().value ?? undefined;
  }

  *#readReply(method: string): Reading<HttpReply> {
    const { version, status, headers } = yield* this.#readFinalHead();
    const isChunked = version >= 1.1 && hasChunks(headers);
    const length = lengthOf(headers);
    const [location = ''] = headers.get('location') ?? [];
    if (REDIRECTS.has(status) && location !== '') return { status, location: utf8(location), output: '' };
    if (method === 'HEAD' || [101, 200, 204, 304].includes(status)) return { status, output: '' };
    try {
      return { status, output: utf8(yield* isChunked ? this.#readChunks() : this.#readBytes(length)) };
    } catch (error) {
      // The status alone decides the result.
      return { status, output: `nomad: ${errorMessage(error)}` };
    }
  }

  /** Skips informational responses. */
  *#readFinalHead(): Reading<{ readonly version: number; readonly status: number; readonly headers: Headers }> {
    for (;;) {
      const line = yield* this.#readLine();
      const [, version, code] = STATUS_LINE.exec(line) ?? [];
      if (code === undefined) throw malformed('response', line);
      const headers = yield* this.#readHeaders();
      if (!code.startsWith('1') || code === '101') return { version: Number(version), status: Number(code), headers };
    }
  }

  *#readHeaders(): Reading<Headers> {
    const lines: string[] = [];
    for (let line = yield* this.#readLine(); line !== ''; line = yield* this.#readLine()) {
      // An indented line continues the previous one.
      if (!/^[ \t]/.test(line)) lines.push(line);
      else if (lines.length > 0) lines[lines.length - 1] += ` ${line.trim()}`;
      else throw malformed('header', line);
    }
    const headers = new Map(KEPT_HEADERS.map((name): [string, string[]] => [name, []]));
    for (const line of lines) {
      const [, name, value = ''] = HEADER_LINE.exec(line) ?? [];
      if (name === undefined) throw malformed('header', line);
      headers.get(name.toLowerCase())?.push(value.trim());
    }
    return headers;
  }

  *#readChunks(): Reading<string> {
    let body = '';
    for (;;) {
      const line = yield* this.#readLine();
      if (!/^[\da-f]+[ \t]*(?:;|$)/i.test(line)) throw malformed('chunk', line);
      const size = Number.parseInt(line, 16);
      body += yield* this.#readBytes(Math.min(size, MAX_OUTPUT - body.length));
      if (size === 0 || body.length === MAX_OUTPUT) return body;
      yield* this.#readLine();
    }
  }

  /** @param length - `undefined` for all that arrives until the server closes the connection */
  *#readBytes(length: number | undefined): Reading<string> {
    const wanted = Math.min(length ?? MAX_OUTPUT, MAX_OUTPUT);
    while (this.#input.length < wanted) {
      if (length === undefined && this.#isClosed) break;
      yield* this.#readMore();
    }
    return this.#take(wanted);
  }

  /** Ends with CRLF, or with LF alone. */
  *#readLine(): Reading<string> {
    let line = '';
    for (;;) {
      const end = this.#input.indexOf('\n') + 1;
      const part = this.#take(end || this.#input.length);
      line += part;
      this.#linesBytes += part.length;
      if (this.#linesBytes > MAX_LINES_BYTES) throw new Error('the response headers are larger than 1 MiB');
      if (end > 0) return line.slice(0, line.endsWith('\r\n') ? -2 : -1);
      yield* this.#readMore();
    }
  }

  *#readMore(): Reading<void> {
    if (this.#end !== undefined) throw this.#end;
    yield;
  }

  #take(length: number): string {
    const taken = this.#input.slice(0, length);
    this.#input = this.#input.slice(length);
    return taken;
  }
}

function hasChunks(headers: Headers): boolean {
  const encodings = headers.get('transfer-encoding') ?? [];
  if (encodings.length === 0) return false;
  if (encodings.join().toLowerCase() === 'chunked') return true;
  throw malformed('transfer encoding', encodings.join());
}

/** The header may be repeated with the same value. */
function lengthOf(headers: Headers): number | undefined {
  const lengths = [...new Set(headers.get('content-length'))];
  if (lengths.length === 0) return undefined;
  if (/^\d+$/.test(lengths.join())) return Number(lengths[0]);
  throw malformed('content length', lengths.join());
}

const utf8 = (bytes: string): string => Buffer.from(bytes, 'latin1').toString('utf8');

const malformed = (what: string, text: string): Error =>
  new Error(`malformed HTTP ${what} ${JSON.stringify(text.slice(0, 80))}`);
