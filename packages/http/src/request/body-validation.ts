import { isOtherContent } from '../openapi/route-description.js';
import type { Shape } from '../openapi/json-schema.js';
import type { AnyHttpRoute } from '../routing/route.js';
import { apiError } from '../errors/api-error.js';
import type { ApiRequest } from './api-request.js';
import { bodyText } from './body.js';

type Validate = (value: unknown) => string | undefined;

const validators = new WeakMap<Shape, Validate>();
const METHODS_WITH_BODY: ReadonlySet<string> = new Set(['POST', 'PUT', 'PATCH']);

/**
 * Checks the JSON body of a request against the description of its route.
 * @returns `undefined` if there is nothing to check, so that other requests stay synchronous
 * @throws BODY_EMPTY, BODY_INVALID, BODY_TOO_LARGE
 */
export function validateBody(route: AnyHttpRoute, request: ApiRequest<never>): Promise<void> | undefined {
  const { body, bodyIsOptional = false } = route.describes ?? {};
  if (body === undefined || isOtherContent(body) || route.validatesOwnBody === true || route.webSocket === true) {
    return undefined;
  }
  // A route that also reads or deletes describes the body of its writes.
  const hasWrites = route.methods === 'any' || route.methods.some((method) => METHODS_WITH_BODY.has(method));
  return check(body, request, { isOptional: bodyIsOptional || (hasWrites && !METHODS_WITH_BODY.has(request.method)) });
}

async function check(
  shape: Shape,
  request: ApiRequest<never>,
  { isOptional }: { readonly isOptional: boolean },
): Promise<void> {
  if (isOptional && bodyText(await request.body()) === '') return;
  const value = await request.json();
  const validate = validators.get(shape) ?? (await import('./shape-validator.js')).shapeValidator(shape);
  validators.set(shape, validate);
  const problem = validate(value);
  if (problem !== undefined) throw apiError('BODY_INVALID', `invalid request body: ${problem}`);
}
