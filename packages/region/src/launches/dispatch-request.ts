import type { Job } from '@steppe/domain';
import { goQuote } from '@steppe/values';

/** The arguments of a dispatch. */
export interface DispatchRequest {
  /** Base64; empty for none. */
  readonly payload: string;
  readonly meta: Readonly<Record<string, string>>;
  /** Becomes part of the id of the dispatched job. */
  readonly idPrefix: string;
  /** 0 stands for the job's. */
  readonly priority: number;
  /** Identifies repeated requests; empty for none. */
  readonly idempotencyToken: string;
}

const MAX_PAYLOAD_BYTES = 16 * 1_024;

/** Why a job cannot be dispatched with a request; `undefined` if it can. */
export function dispatchProblem(
  job: Job,
  request: DispatchRequest,
  { maxPriority }: { readonly maxPriority: number },
): string | undefined {
  const { parameterized, dispatched, stop } = job;
  const name = goQuote(job.id);
  if (parameterized === undefined || dispatched) return `Specified job ${name} is not a parameterized job`;
  if (stop) return `Specified job ${name} is stopped`;
  const { priority, idPrefix } = request;
  const problem = payloadProblem(request, parameterized.payload) ?? metaProblem(request, parameterized);
  if (problem !== undefined) return problem;
  if (priority < 0 || priority > maxPriority) return `dispatch job priority must be between [1, ${maxPriority}]`;
  return /[ \0]/.test(idPrefix) ? 'IdPrefixTemplate contains a space or a null character' : undefined;
}

function payloadProblem({ payload }: DispatchRequest, wanted: string): string | undefined {
  if (payload === '')
    return wanted === 'required' ? 'Payload is not provided but required by parameterized job' : undefined;
  if (wanted === 'forbidden') return 'Payload provided but forbidden by parameterized job';
  const size = Buffer.from(payload, 'base64').length;
  return size > MAX_PAYLOAD_BYTES ? `Payload exceeds maximum size; ${size} > ${MAX_PAYLOAD_BYTES}` : undefined;
}

function metaProblem(
  { meta }: DispatchRequest,
  { metaRequired, metaOptional }: NonNullable<Job['parameterized']>,
): string | undefined {
  const known = new Set([...metaRequired, ...metaOptional]);
  const foreign = Object.keys(meta).filter((key) => !known.has(key));
  if (foreign.length > 0) return `Dispatch request included unpermitted metadata keys: [${listed(foreign)}]`;
  const missing = metaRequired.filter((key) => !Object.hasOwn(meta, key));
  return missing.length > 0 ? `Dispatch did not provide required meta keys: [${listed(missing)}]` : undefined;
}

const listed = (keys: readonly string[]): string => keys.toSorted().join(' ');
