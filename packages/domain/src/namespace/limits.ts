import { goQuote } from '@steppe/values';
import type { Job } from '../job/job.js';
import { staticPortsOf } from '../job/static-ports.js';
import { integer, text, wireSchema, type WireOf } from '../wire/wire-schema.js';

/** Keeps the jobs of a namespace from displacing those of others. Nomad does not have it. */
export const NAMESPACE_LIMITS_WIRE = wireSchema('NamespaceLimits', {
  /** Of jobs and evaluations; 0 for no limit. */
  maxPriority: integer('MaxPriority'),
  /** `all`, `none`, or a list such as `5432,8000-8100`. */
  staticPorts: text('StaticPorts', 'all'),
});
type Limits = WireOf<typeof NAMESPACE_LIMITS_WIRE>;

interface Limited {
  readonly name: string;
  readonly limits?: Limits | undefined;
}

const MAX_PORT = 65_535;
const MAX_LIST_LENGTH = 4_096;

/** Why limits are invalid; `undefined` if they are valid. */
export function limitsProblem({ maxPriority, staticPorts }: Limits): string | undefined {
  if (maxPriority < 0) return `max_priority must be positive, or 0 for no limit, got ${maxPriority}`;
  if (staticPorts.length > MAX_LIST_LENGTH) return `static_ports is longer than ${MAX_LIST_LENGTH} characters`;
  if (staticPorts === 'all' || staticPorts === 'none') return undefined;
  const invalid = staticPorts.split(',').find((part) => rangeOf(part) === undefined);
  return invalid === undefined
    ? undefined
    : `static_ports must be "all", "none", or ports from 1 to ${MAX_PORT} such as "5432,8000-8100", got ${goQuote(invalid)}`;
}

/** The limits of a namespace that a job exceeds. */
export const limitProblems = (job: Job, namespace: Limited): readonly string[] =>
  [priorityProblem('job', job.priority, namespace), portProblem(job, namespace)].filter((each) => each !== undefined);

export function priorityProblem(
  of: 'job' | 'evaluation',
  priority: number,
  { name, limits }: Limited,
): string | undefined {
  const { maxPriority = 0 } = limits ?? {};
  return maxPriority === 0 || priority <= maxPriority
    ? undefined
    : `${of} priority ${priority} is not allowed in namespace ${goQuote(name)}, whose max_priority is ${maxPriority}`;
}

function portProblem({ taskGroups }: Job, { name, limits }: Limited): string | undefined {
  if (limits === undefined || limits.staticPorts === 'all') return undefined;
  const ranges = limits.staticPorts.split(',').flatMap((part) => rangeOf(part) ?? []);
  const port = taskGroups
    .flatMap(staticPortsOf)
    .find((each) => !ranges.some(({ from, to }) => from <= each && each <= to));
  return port === undefined
    ? undefined
    : `static port ${port} is not allowed in namespace ${goQuote(name)}, whose static_ports is ${goQuote(limits.staticPorts)}`;
}

function rangeOf(part: string): { readonly from: number; readonly to: number } | undefined {
  const [from = 0, to = from, ...rest] = part.split('-').map((end) => (/^\d+$/.test(end.trim()) ? Number(end) : 0));
  return rest.length === 0 && from > 0 && from <= to && to <= MAX_PORT ? { from, to } : undefined;
}
