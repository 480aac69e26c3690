import type { ApiRequest, Transport } from '@steppe/api';
import { VERSION_HEADER, versionRefusal } from '@steppe/domain/internal';
import { SystemClock } from '@steppe/runtime';
import { withDeadline } from '@steppe/runtime/internal';
import { BUILT_IN_HEADER, oneLine } from '@steppe/values/internal';

const TIMEOUT_MS = 5_000;

/**
 * Asks an agent's health endpoint for its version, and explains why the agent is too old. Never rejects.
 * @param request - another request to that agent, whose token a proxy or the Task API may need
 * @returns `undefined` if the agent is new enough, is Nomad, or does not answer
 */
export function findVersionRefusal(transport: Transport, { headers }: ApiRequest): Promise<string | undefined> {
  const token = Object.entries(headers).filter(([name]) => name.toLowerCase() === 'x-nomad-token');
  const probe = { method: 'GET', path: '/v1/agent/health?stale' };
  return withDeadline({ clock: new SystemClock(), timeoutMs: TIMEOUT_MS }, async (signal) => {
    const sent = { ...Object.fromEntries(token), [BUILT_IN_HEADER]: '1' };
    const response = await transport.send({ ...probe, headers: sent, signal });
    for await (const _ of response.body);
    const refusal = versionRefusal('The agent', response.header(VERSION_HEADER.toLowerCase()) ?? undefined);
    return refusal && `${oneLine(refusal)}.`;
  }).catch(() => undefined);
}
