import { tryDecodeJson } from '@steppe/domain/decoding/internal';
import * as v from 'valibot';
import { callAgent, type AgentApi } from './agent-api.js';

const TIMEOUT_MS = 5_000;
const REPLY = v.object({ SourceAddress: v.optional(v.pipe(v.string(), v.ip()), '') });

/**
 * Asks servers from which address they see this machine connect, and takes the first answer.
 * @returns `''` if the reply names no address, and `undefined` if no server answers
 */
export const fetchSourceAddress = (apis: readonly Required<AgentApi>[]): Promise<string | undefined> =>
  Promise.any(apis.map((api) => callAgent(api, '/v1/join/ca', { timeoutMs: TIMEOUT_MS }))).then(
    ({ body }) => tryDecodeJson(REPLY, body)?.SourceAddress ?? '',
    () => undefined,
  );
