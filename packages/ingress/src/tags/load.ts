// Traefik builds a middleware anew for each use, so a few tags can make it build millions, or repeat a request for ever.
import { DEFAULT_QUOTA } from '../quota/namespace-policy.js';
import { itemsOf } from './options.js';
import { MAX_REGEXP_SIZE, measureRegexp, replacementGrowth, sizeCostOf } from './regexp-size.js';

/** What a route asks of Traefik. */
export interface Load {
  readonly middlewares: number;
  /** The middlewares that keep bodies in memory. */
  readonly buffers: number;
  /** How often one request can be sent. */
  readonly attempts: number;
  /** The factor by which its path can grow. */
  readonly growth: number;
  /** The further factor for the target of a redirect. */
  readonly redirect: number;
  /** The work at each reload, in about the time for compiling one character of a list of hosts. */
  readonly cost: number;
}

export const NO_LOAD: Load = { middlewares: 0, buffers: 0, attempts: 1, growth: 1, redirect: 1, cost: 0 };
const LIMITS = { middlewares: 32, buffers: 8, attempts: 100, growth: 16 };
const MIDDLEWARE_COSTS = new Map([
  ['circuitbreaker', 500],
  ['compress', 50],
  ['forwardauth', 50],
]);
/** That of the library behind `buffering`. */
const BUFFER_ATTEMPTS = 10;
/** Escaping makes three characters of one. */
const ESCAPE_GROWTH = 3;

/** Enough for a rule and three middlewares on each route of a share. */
export const costBudgetOf = (routes: number): number => 200 * Math.max(routes, DEFAULT_QUOTA.routes);
export const OVER_BUDGET =
  'the rules and middlewares of the namespace are too much work for the ingress; an operator can raise -max-routes';

export const addLoads = (a: Load, b: Load): Load => ({
  middlewares: a.middlewares + b.middlewares,
  buffers: a.buffers + b.buffers,
  attempts: a.attempts * b.attempts,
  growth: a.growth * b.growth,
  redirect: Math.max(a.redirect, b.redirect),
  cost: a.cost + b.cost,
});

export function excessOf({ middlewares, buffers, attempts, growth, redirect }: Load): string | undefined {
  if (middlewares > LIMITS.middlewares) return `it expands to more than ${LIMITS.middlewares} middlewares`;
  if (buffers > LIMITS.buffers) return `more than ${LIMITS.buffers} of its middlewares keep bodies in memory`;
  if (attempts > LIMITS.attempts) return `it can send a request more than ${LIMITS.attempts} times`;
  if (growth * redirect > LIMITS.growth)
    return `its replacements can make a URL more than ${LIMITS.growth} times as long`;
  return undefined;
}

/** That of one middleware, without those that it names. */
export function loadOfMiddleware(fields: ReadonlyMap<string, string>): Load {
  const type = [...fields.keys()][0]?.split('.', 1)[0] ?? '';
  const growthOf = (name: string): number =>
    replacementGrowth(fields.get(`${name}.regex`) ?? '', fields.get(`${name}.replacement`) ?? '');
  const urls = (fields.get('errors.query') ?? '').split('{url}').length - 1;
  let cost = MIDDLEWARE_COSTS.get(type) ?? 20;
  for (const [field, value] of fields) {
    const items = /^(?:redirect|replacepath|forwardauth)/.test(field) ? [value] : itemsOf(value);
    cost += 2 * items.length + Math.floor(value.length / 16);
    if (field.endsWith('regex'))
      for (const item of items) cost += 20 + Math.min(measureRegexp(item).size, MAX_REGEXP_SIZE) * sizeCostOf(item);
  }
  return {
    middlewares: 1,
    buffers: /^(?:buffering|compress|forwardauth)$/.test(type) || fields.has('retry.status') ? 1 : 0,
    attempts: fields.has('buffering.retryexpression')
      ? BUFFER_ATTEMPTS
      : Math.max(1, Number(fields.get('retry.attempts')) || 1),
    growth: growthOf('replacepathregex') * Math.max(1, urls * ESCAPE_GROWTH),
    redirect: growthOf('redirectregex'),
    cost,
  };
}
