// Limits what a route can demand of Traefik. It builds a middleware anew for each use, so a few nested chains could
// make it build millions, or repeat a request almost without end.
import { DEFAULT_QUOTA } from '../quota/namespace-policy.js';
import { itemsOf } from './option-checks.js';
import { MAX_REGEXP_SIZE, measureRegexp, replacementGrowth, sizeCostOf } from './regexp-size.js';

/** The resources that a route takes in Traefik. */
export interface Load {
  readonly middlewares: number;
  /** The number of middlewares that keep bodies in memory. */
  readonly buffers: number;
  /** How often one request can be sent to an instance. */
  readonly attempts: number;
  /** The factor by which the path of a request can grow. */
  readonly growth: number;
  /** The additional factor by which the target of a redirect can grow. */
  readonly redirect: number;
  /** The work at each reload. One unit is about the time to compile one character of a list of hosts. */
  readonly cost: number;
}

export const NO_LOAD: Load = { middlewares: 0, buffers: 0, attempts: 1, growth: 1, redirect: 1, cost: 0 };
const LIMITS = { middlewares: 32, buffers: 8, attempts: 100, growth: 16 };
/** The parts of a middleware's cost. */
const COSTS = { middleware: 20, listItem: 2, charactersPerUnit: 16, regexp: 20 };
/** The types of middlewares that cost more to build than `COSTS.middleware`. */
const MIDDLEWARE_COSTS = new Map([
  ['circuitbreaker', 500],
  ['compress', 50],
  ['forwardauth', 50],
]);
/** The most attempts that the middleware `buffering` makes with a `retryExpression`. */
const BUFFER_ATTEMPTS = 10;
/** Percent-encoding can turn one character into three. */
const ESCAPE_GROWTH = 3;
/** The budget for each route of a quota, which is enough for a rule and three middlewares. */
const COST_PER_ROUTE = 200;

/** The total cost that the routers of an untrusted namespace may have. A lower quota of routes does not reduce it. */
export const costBudgetOf = (routes: number): number => COST_PER_ROUTE * Math.max(routes, DEFAULT_QUOTA.routes);
export const OVER_BUDGET =
  'the rules and middlewares of the namespace are too much work for the ingress; an operator can raise -max-routes';

/** The load of two middlewares in a row. Retries and replacements multiply, but only one redirect is ever sent. */
export const addLoads = (a: Load, b: Load): Load => ({
  middlewares: a.middlewares + b.middlewares,
  buffers: a.buffers + b.buffers,
  attempts: a.attempts * b.attempts,
  growth: a.growth * b.growth,
  redirect: Math.max(a.redirect, b.redirect),
  cost: a.cost + b.cost,
});

/** Describes the first limit that a load exceeds; `undefined` if it is within all of them. */
export function excessOf({ middlewares, buffers, attempts, growth, redirect }: Load): string | undefined {
  if (middlewares > LIMITS.middlewares) return `it expands to more than ${LIMITS.middlewares} middlewares`;
  if (buffers > LIMITS.buffers) return `more than ${LIMITS.buffers} of its middlewares keep bodies in memory`;
  if (attempts > LIMITS.attempts) return `it can send a request more than ${LIMITS.attempts} times`;
  if (growth * redirect > LIMITS.growth)
    return `its replacements can make a URL more than ${LIMITS.growth} times as long`;
  return undefined;
}

/** The load of one middleware, without the loads of those that it refers to. */
export function loadOfMiddleware(fields: ReadonlyMap<string, string>): Load {
  const type = [...fields.keys()][0]?.split('.', 1)[0] ?? '';
  const growthOf = (name: string): number =>
    replacementGrowth(fields.get(`${name}.regex`) ?? '', fields.get(`${name}.replacement`) ?? '');
  const urls = (fields.get('errors.query') ?? '').split('{url}').length - 1;
  return {
    middlewares: 1,
    buffers: /^(?:buffering|compress|forwardauth)$/.test(type) || fields.has('retry.status') ? 1 : 0,
    attempts: fields.has('buffering.retryexpression')
      ? BUFFER_ATTEMPTS
      : Math.max(1, Number(fields.get('retry.attempts')) || 1),
    growth: growthOf('replacepathregex') * Math.max(1, urls * ESCAPE_GROWTH),
    redirect: growthOf('redirectregex'),
    cost: costOfMiddleware(type, fields),
  };
}

function costOfMiddleware(type: string, fields: ReadonlyMap<string, string>): number {
  let cost = MIDDLEWARE_COSTS.get(type) ?? COSTS.middleware;
  for (const [field, value] of fields) {
    // The values of these middlewares are not lists, so their commas do not separate items.
    const items = /^(?:redirect|replacepath|forwardauth)/.test(field) ? [value] : itemsOf(value);
    cost += COSTS.listItem * items.length + Math.floor(value.length / COSTS.charactersPerUnit);
    if (field.endsWith('regex'))
      for (const item of items)
        cost += COSTS.regexp + Math.min(measureRegexp(item).size, MAX_REGEXP_SIZE) * sizeCostOf(item);
  }
  return cost;
}
