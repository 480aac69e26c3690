import { checkOptions } from '@steppe/values/internal';
import { errorMessage } from '@steppe/values';
import type { Permissions } from './permissions.js';
import type { Policy, ResourceDefinitions } from './policy.js';

type Awaitable<T> = T | PromiseLike<T>;

export interface AclMiddlewareOptions<Resources extends ResourceDefinitions, Request> {
  /** The caller's policies, or what `compile` made of them; `undefined` or `null` if the caller is not authenticated. */
  readonly policies: (
    request: Request,
  ) => Awaitable<readonly Policy<Resources>[] | Permissions<Resources> | undefined | null>;
  /** The name of the resource. Anything but a non-empty string is denied. */
  readonly name: (request: Request) => unknown;
  /** The `WWW-Authenticate` header of status 401. Default `Bearer`. */
  readonly challenge?: string;
  /** Receives the cause of status 500: an error of the two functions, or an invalid policy. Default: a process warning. */
  readonly onError?: (error: unknown, request: Request) => void;
}

/** The part of a response of `node:http` or Express that the middleware uses. */
interface Response {
  readonly headersSent: boolean;
  writeHead(status: number, headers: Record<string, string>): unknown;
  end(body?: string): unknown;
}

/** Resolves to true and calls `next` if the request is allowed; otherwise it answers the request and resolves to false. */
export type AclMiddleware<Request> = (request: Request, response: Response, next?: () => void) => Promise<boolean>;

interface Guarded<Resources extends ResourceDefinitions> {
  readonly resource: string;
  readonly allows: (policies: readonly Policy<Resources>[] | Permissions<Resources>, name: string) => boolean;
}

interface Refusal {
  readonly status: number;
  readonly text: string;
  readonly headers?: Readonly<Record<string, string>>;
}

export function createMiddleware<Resources extends ResourceDefinitions, Request>(
  { resource, allows }: Guarded<Resources>,
  options: AclMiddlewareOptions<Resources, Request>,
): AclMiddleware<Request> {
  checkOptions('middleware', options, {
    policies: 'function',
    name: 'function',
    challenge: 'string',
    onError: 'function',
  });
  for (const key of ['policies', 'name'] as const) {
    if (typeof options[key] !== 'function')
      throw new TypeError(`the option "${key}" must be a function of the request`);
  }
  const { challenge = 'Bearer', onError = warn } = options;

  async function refusalOf(request: Request): Promise<Refusal | undefined> {
    const policies = await options.policies(request);
    if (policies === undefined || policies === null)
      return { status: 401, text: 'Authentication required', headers: { 'WWW-Authenticate': challenge } };
    const name: unknown = await options.name(request);
    if (typeof name !== 'string' || name === '')
      return { status: 403, text: `Permission denied: the request names no ${resource}` };
    return allows(policies, name) ? undefined : { status: 403, text: 'Permission denied' };
  }

  // The error is not passed to `next`: outside Express, that is often the handler itself, which would ignore it.
  function failure(cause: unknown, request: Request): Refusal {
    Promise.resolve()
      .then(() => onError(cause, request))
      .catch(warn);
    return { status: 500, text: 'Failed to check permissions' };
  }

  return async (request, response, next) => {
    const refusal = await refusalOf(request).catch((error: unknown) => failure(error, request));
    if (refusal === undefined) next?.();
    else refuse(response, refusal);
    return refusal === undefined;
  };
}

function refuse(response: Response, { status, text, headers }: Refusal): void {
  // Something else, such as a timeout, may have begun to answer meanwhile.
  if (response.headersSent) {
    response.end();
    return;
  }
  response.writeHead(status, { 'Content-Type': 'text/plain; charset=utf-8', ...headers });
  response.end(text);
}

function warn(error: unknown): void {
  process.emitWarning(`failed to check permissions: ${errorMessage(error)}`, 'AclWarning');
}
