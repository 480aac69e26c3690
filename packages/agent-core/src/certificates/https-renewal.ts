import { decodeJson } from '@steppe/domain/decoding/internal';
import type { Clock } from '@steppe/runtime';
import { clientTls, httpRequest } from '@steppe/runtime/http/internal';
import * as v from 'valibot';
import type { IssuedCertificate, RenewalRequest } from '../rpc/certificate-methods.js';

const MAX_REPLY_BYTES = 1_048_576;
const MAX_QUOTED_LENGTH = 300;

const REPLY = v.message(v.object({ Certificate: v.string(), CA: v.string() }), 'the reply has no certificate');

interface HttpsRenewalOptions {
  readonly ca: string;
  readonly region: string;
  readonly clock: Clock;
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

/** Calls `/v1/join/renew`. The node's secret is sent only to a peer that has proved to be a server of the region. */
export async function renewByHttps(
  server: { readonly host: string; readonly port: number; readonly localAddress?: string },
  { nodeId, secretId, request: csr }: RenewalRequest,
  { ca, region, clock, timeoutMs, signal }: HttpsRenewalOptions,
): Promise<IssuedCertificate> {
  const tls = clientTls({ ca, serverName: `server.${region}.nomad` });
  const body = JSON.stringify({ NodeID: nodeId, SecretID: secretId, CSR: csr });
  const response = await httpRequest(
    { ...server, tls, method: 'POST', path: '/v1/join/renew', agent: false, body },
    { clock, timeoutMs, signals: [signal], maxBytes: MAX_REPLY_BYTES },
  );
  const text = response.body.toString('utf8');
  if (response.status !== 200) throw new Error(`${response.status} ${text.slice(0, MAX_QUOTED_LENGTH)}`);
  const { Certificate: certificate, CA: bundle } = decodeJson(REPLY, text, { subject: 'the reply' });
  return { certificate, ca: bundle };
}
