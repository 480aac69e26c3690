import type { Logger } from '@steppe/runtime';
import { isSteppeError } from '@steppe/values';
import { plainText, type Reply } from '../reply/reply.js';
import type { ApiCall } from '../request/api-call.js';
import type { AnyHttpRoute } from '../routing/route.js';
import { ERROR_HEADER } from './api-error.js';
import { failureLevel, rowsByCode, type HttpErrorMapper } from './error-mapper.js';
import type { ErrorRow, ErrorTable } from './error-table.js';
import { failureFields } from './failure-fields.js';

export interface ErrorRepliesDeps {
  readonly errors: HttpErrorMapper;
  /** The tables give the log levels of errors, even if the mapper is replaced. */
  readonly errorTables?: readonly ErrorTable[];
  /** Names the extension that has added a route. Returns `undefined` for a built-in route. */
  readonly originOf?: (route: AnyHttpRoute) => string | undefined;
  readonly logger: Logger;
}

/** Names the permission that a denied caller lacks. */
const MISSING_HEADER = 'X-Steppe-Missing-Permission';
/** Gives the cause of an error whose text must stay as Nomad's clients expect it. */
const EXPLANATION_HEADER = 'X-Steppe-Explanation';
const MAX_EXPLANATION_LENGTH = 1_000;

/** Turns errors into replies, and logs those with a status of 500 or more. */
export class ErrorReplies {
  readonly #deps: ErrorRepliesDeps;
  readonly #rows: ReadonlyMap<string, ErrorRow>;

  constructor(deps: ErrorRepliesDeps) {
    this.#deps = deps;
    this.#rows = rowsByCode(deps.errorTables ?? []);
  }

  /** @param call - if its caller has disconnected, the error is expected and logged at debug level */
  replyTo(error: unknown, call?: Pick<ApiCall, 'signal'>, route?: AnyHttpRoute): Reply {
    const { status, text } = this.#deps.errors.map(error);
    if (status >= 500) {
      const level = call?.signal.aborted === true ? 'debug' : failureLevel(error, status, this.#rows);
      const origin = route && this.#deps.originOf?.(route);
      const fields = origin === undefined ? { error } : { origin, route: route?.path, ...failureFields(error) };
      this.#deps.logger[level]('request failed', { ...fields, code: status });
    }
    const reply = plainText(status, text);
    if (!isSteppeError(error)) return reply;

    const { missing, explanation } = error.detail as { readonly missing?: unknown; readonly explanation?: unknown };
    const headers: Record<string, string> = { ...reply.headers, [ERROR_HEADER]: error.code };
    if (error.code === 'PERMISSION_DENIED' && typeof missing === 'string') headers[MISSING_HEADER] = missing;
    // An extension may use the same code with another status.
    if (error.code === 'SERVER_BUSY' && status === 429) headers['Retry-After'] = '1';
    if (typeof explanation === 'string') {
      // An explanation may quote the request, which can have characters that are invalid in a header.
      headers[EXPLANATION_HEADER] = explanation.slice(0, MAX_EXPLANATION_LENGTH).replaceAll(/[^ -~]/g, '?');
    }
    return { ...reply, headers };
  }
}
