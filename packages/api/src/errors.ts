import type { ApiResponse } from './transport.js';

export const NO_AGENT = 'the server at this address is not a Nomad-compatible agent';
export const WANTS_HTTPS = 'the agent uses HTTPS, not HTTP: the address must begin with https://';
/** Replies of agents and web servers to a plain HTTP request on a TLS port. */
const PLAIN_ON_TLS = /HTTP request (was sent )?to (an )?HTTPS/;
/** Longer bodies are truncated in the message. */
const MAX_REASON = 2_000;

/** An unsuccessful response from an agent. Its message has the same form as in Nomad's own clients. */
export class UnexpectedResponse extends Error {
  override readonly name = 'UnexpectedResponse';
  /** Status of the response, such as 404. */
  readonly status: number;
  /** What went wrong, such as `JOB_NOT_FOUND`. Only Steppe's agents send it; otherwise it is empty. */
  readonly code: string;
  /** Body of the response: the reason as text, or a report as JSON. */
  readonly body: string;

  constructor({ status, header }: Pick<ApiResponse, 'status' | 'header'>, body: string) {
    const reason = reasonOf({ body, contentType: header('content-type') ?? '', location: header('location') });
    const explanation = header('x-steppe-explanation');
    super(`Unexpected response code: ${status} (${reason}${explanation ? `: ${explanation}` : ''})`);
    this.status = status;
    this.code = header('x-steppe-error') ?? '';
    this.body = body;
  }
}

/** There is no response: the agent could not be reached, or the connection was lost. */
export class ConnectionFailed extends Error {
  override readonly name = 'ConnectionFailed';
  /** Whether the agent certainly did not receive the request, so that it is safe to retry. */
  readonly isUnsent: boolean;
  /** What to change, if the transport can tell; in the terms of the command line. */
  readonly advice?: string | undefined;

  constructor(
    message: string,
    {
      cause,
      isUnsent = false,
      advice,
    }: { readonly cause?: unknown; readonly isUnsent?: boolean; readonly advice?: string | undefined } = {},
  ) {
    super(message, { cause });
    this.isUnsent = isUnsent;
    this.advice = advice;
  }
}

interface ErrorResponse {
  readonly body: string;
  readonly contentType: string;
  /** Target of a redirect. */
  readonly location: string | null;
}

/** The reason of an unsuccessful response. HTML pages, which come from other servers, are left out. */
function reasonOf({ body, contentType, location }: ErrorResponse): string {
  if (PLAIN_ON_TLS.test(body)) return WANTS_HTTPS;
  if (location !== null) return `redirect to ${location}: ${NO_AGENT}`;
  if (contentType.startsWith('text/html') || /^\s*<(!doctype|html)\b/i.test(body)) return `a web page: ${NO_AGENT}`;
  return body.length <= MAX_REASON ? body : `${body.slice(0, MAX_REASON / 2)} … ${body.slice(-MAX_REASON / 2)}`;
}

/** Parses the JSON of a successful response. @throws an `Error` for a body that no agent would send */
export function parseResponse(text: string): unknown {
  try {
    return JSON.parse(text) as unknown;
  } catch (error) {
    throw new Error(`the response is not JSON: ${NO_AGENT}`, { cause: error });
  }
}

/**
 * The JSON object in an unsuccessful response. Agents send health reports that way; their errors are plain
 * text.
 * @throws the error itself if it contains no object
 */
export function reportIn(error: unknown): unknown {
  if (error instanceof UnexpectedResponse && error.body.startsWith('{')) return JSON.parse(error.body) as unknown;
  throw error;
}
