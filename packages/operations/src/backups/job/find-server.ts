// Only a server hands out the keys of the region, and only its own address carries the streams of volumes.
import type { ApiClient } from '@steppe/api';
import { statusOf } from '@steppe/api/internal';
import { createClient } from '@steppe/api/node';
import { pinnedCa } from '@steppe/certificates/internal';
import { SystemClock } from '@steppe/runtime';
import { replaceFile, retry, withDeadline } from '@steppe/runtime/internal';
import { parseServers } from '@steppe/setup/internal';
import { withErrorPrefix } from '@steppe/values/internal';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { StoredSecrets } from '../stored-secrets.js';

const clock = new SystemClock();
const PROBE = { clock, timeoutMs: 10_000 };
/** These retries outlast an election. */
const RETRY = { clock, backoff: { baseMs: 500, maxMs: 8_000 }, maxAttempts: 6 };
const { NOMAD_SECRETS_DIR: directory = '', NOMAD_REGION: region = '' } = process.env;

export type Connect = (namespace: string) => ApiClient;

/**
 * Asks the agent of the node for the present servers and CA, so that neither a move nor a rotation outdates the job.
 * @param agent - a client of the node's agent that has the management token
 */
export const findServer = (agent: ApiClient, secrets: StoredSecrets, signal: AbortSignal): Promise<Connect> =>
  withErrorPrefix('Found no server that answers over HTTPS: ', () =>
    retry({ ...RETRY, signal }, async () => {
      const { header, body } = await agent.download('/v1/status/leader', {});
      await text(body);
      const outer = (header('x-steppe-outer-servers') ?? '').replaceAll('=', ' ');
      const pin = await readPin(agent);
      let failure: unknown = new Error('none has tls.http');
      for (const address of parseServers(`${header('x-steppe-servers') ?? ''} ${outer}`)) {
        try {
          return await withDeadline(PROBE, (limit) => tryServer(address, pin, secrets, limit));
        } catch (error) {
          failure = error;
        }
      }
      throw failure;
    }),
  );

/** Reads the digest of the current CA. Resolves to `undefined` if the servers cannot rotate their CA. */
const readPin = (agent: ApiClient): Promise<string | undefined> =>
  agent.get('/v1/operator/ca/rotation', {}).then(
    ({ Replaces }) => Replaces,
    (error: unknown) => {
      if (statusOf(error) !== 400) throw error;
      return undefined;
    },
  );

async function tryServer(
  address: string,
  pin: string | undefined,
  { token, ca }: StoredSecrets,
  signal: AbortSignal,
): Promise<Connect> {
  // This request has no token, and of its reply only the pinned CA is used.
  const { CA } = await createClient({ address, tlsSkipVerify: true, retries: 0 }, {}).get(
    '/v1/join/ca',
    {},
    { signal },
  );
  const caCert = join(directory, 'ca.pem');
  const trusted = pin === undefined ? ca : pinnedCa(CA, pin);
  if (!trusted) throw new Error('its CA is unknown; run `steppe backups enable` with -address of a server');
  await replaceFile(caCert, trusted);
  const options = { address, caCert, tlsServerName: `server.${region}.nomad`, token: token.secret };
  await createClient({ ...options, retries: 0 }, {}).get('/v1/acl/token/self', {}, { signal });
  return (namespace) => createClient({ ...options, namespace }, {});
}
