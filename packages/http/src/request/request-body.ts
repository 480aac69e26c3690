import type { RequestTarget } from '../access/acl-rule.js';
import type { Shape } from '../openapi/json-schema.js';
import type { OtherContent } from '../openapi/route-description.js';
import type { ApiRequest } from './api-request.js';
import type { BodyLimits } from './body.js';
import { jsonBody } from './json-body.js';

/** The body of a route: its description, and the decoder that validates it. */
export interface BodyContract<Value = unknown> {
  readonly shape: Shape | OtherContent;
  /** Whether the body may be missing. Default false. */
  readonly isOptional?: boolean;
  readonly read: (request: ApiRequest) => Promise<Value>;
}

/**
 * A body that a contract lists and its handler reads. The pipeline does not decode it in advance, because some routes
 * must answer 403 or 404 before 400.
 */
export class RequestBody<Value> implements BodyContract<Value> {
  readonly shape: Shape | OtherContent;
  readonly isOptional: boolean;
  readonly #read: BodyContract<Value>['read'];

  constructor({ shape, isOptional = false, read }: BodyContract<Value>) {
    this.shape = shape;
    this.isOptional = isOptional;
    this.#read = read;
  }

  /** @throws what the decoder throws, or an `Error` if the request's contract has another body */
  async read(request: ApiRequest): Promise<Value> {
    const { contract } = request;
    if (contract?.body !== undefined && contract.body !== this) {
      throw new Error(`the handler of ${contract.path} reads a body that its contract does not declare`);
    }
    return this.#read(request);
  }
}

interface BodyOptions {
  readonly isOptional?: boolean;
  /** Default: 1 MiB. */
  readonly limits?: BodyLimits;
}

/** A body that is read completely and then decoded. */
export const decodedBody = <Value>(
  shape: Shape | OtherContent,
  decode: (body: Buffer, target: RequestTarget) => Value,
  { limits, ...options }: BodyOptions = {},
): RequestBody<Value> =>
  new RequestBody({ shape, ...options, read: async (request) => decode(await request.body(limits), request) });

/** A JSON body that a wire schema decodes. @param options - `name`: what errors call the body */
export const wireBody = <Value>(
  shape: Shape,
  wire: { decode(value: unknown, name: string): Value },
  { name = 'Request', ...options }: Pick<BodyOptions, 'limits'> & { readonly name?: string } = {},
): RequestBody<Value> => decodedBody(shape, (body) => wire.decode(jsonBody(body), name), options);
