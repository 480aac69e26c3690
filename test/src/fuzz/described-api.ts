import fc from 'fast-check';
import { startDevAgent, type TestAgent } from '../kit/test-agent.js';
import { DescribedResponses, type DescribedApi } from '../openapi/described-responses.js';
import { requestsOf, type GeneratedRequest, type RequestDocument } from '../openapi/generated-requests.js';
import { isExpectedError } from './expected-errors.js';
import type { RequestFuzzReport } from './api-requests.js';

const CONCURRENCY = 16;
/** Longer than any request takes, even on a busy machine. */
const HANGING_MS = 120_000;
/** No task drivers, because the machine must not run random tasks. */
export const HARMLESS_SETTINGS = {
  logLevel: 'ERROR',
  client: { enabled: true, options: { 'driver.allowlist': 'none' } },
};

/** Sends an agent random requests of which only its description is known, and compares the responses with it. */
export async function fuzzDescribedApi({
  requests,
  seed,
}: {
  readonly requests: number;
  readonly seed: number;
}): Promise<RequestFuzzReport> {
  const agent = await startDevAgent({ settings: HARMLESS_SETTINGS });
  const report = await sendDescribed(agent, (document) => fc.sample(requestsOf(document), { numRuns: requests, seed }));
  await agent.stop();
  return report;
}

/** Sends requests that are derived from an agent's description, and objects to unexpected errors and undescribed replies. */
export async function sendDescribed(
  agent: TestAgent,
  derive: (document: RequestDocument) => readonly GeneratedRequest[],
): Promise<RequestFuzzReport> {
  const document = (await agent.request('/v1/openapi.json')).json() as DescribedApi & RequestDocument;
  const described = new DescribedResponses(document);
  const waiting = [...derive(document)];
  const statuses = new Map<number, number>();
  const objections: string[] = [];
  const worker = async (): Promise<void> => {
    for (let next = waiting.pop(); next !== undefined; next = waiting.pop()) {
      const problem = await problemOf(next);
      if (problem !== undefined) objections.push(`${nameOf(next)}: ${problem}`);
    }
  };
  await Promise.all(Array.from({ length: CONCURRENCY }, worker));
  return { statuses, objections };

  async function problemOf({ method, path, query, body }: GeneratedRequest): Promise<string | undefined> {
    const signal = AbortSignal.timeout(HANGING_MS);
    try {
      const init = { method, signal, redirect: 'manual', ...(body === undefined ? {} : { body }) } as const;
      const response = await fetch(`${agent.url}${path}${query === '' ? '' : `?${query}`}`, init);
      const { status, headers } = response;
      const text = await response.text();
      statuses.set(status, (statuses.get(status) ?? 0) + 1);
      if (status >= 500 && !isExpectedError(text)) return `${status} ${text.slice(0, 200)}`;
      const type = headers.get('content-type')?.replace(/;.*/, '') ?? '';
      return described.problem({ method, path, status, type, text });
    } catch (error) {
      return String(error);
    }
  }
}

const nameOf = ({ method, path, query, body = '' }: GeneratedRequest): string =>
  `${method} ${path}?${query} ${body.slice(0, 500)}`;
