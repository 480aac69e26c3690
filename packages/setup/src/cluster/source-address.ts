import { tryDecodeJson } from '@steppe/domain/decoding/internal';
import * as v from 'valibot';
import { callAgent, type AgentApi } from './agent-api.js';

const TIMEOUT_MS = 5_000;
const REPLY = v.object({ SourceAddress: v.optional(v.pipe(v.string(), v.ip()), '') });

/**
 * The address from which the quickest of some servers sees this machine come.
 * @returns `''` if its reply names none, and `undefined` if none answers
 */
export const fetchSourceAddress = (apis: readonly Required<AgentApi>[]): Promise<string | undefined> =>
  Promise.any(apis.map((api) => callAgent(api, '/v1/join/ca', { timeoutMs: TIMEOUT_MS }))).then(
    ({ body }) => tryDecodeJson(REPLY, body)?.SourceAddress ?? '',
    () => undefined,
  );
