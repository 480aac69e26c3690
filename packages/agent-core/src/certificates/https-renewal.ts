import { clientTls } from '@steppe/runtime/tls/internal';
import type { IncomingMessage } from 'node:http';
import { request } from 'node:https';
import type { IssuedCertificate, RenewalRequest } from '../rpc/certificate-methods.js';

const MAX_REPLY_LENGTH = 1_048_576;
const MAX_QUOTED_LENGTH = 300;

interface HttpsRenewalOptions {
  readonly ca: string;
  readonly region: string;
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

/** Calls `/v1/join/renew`. The node's secret is sent only to a peer that has proved to be a server of the region. */
export async function renewByHttps(
  server: { readonly host: string; readonly port: number },
  { nodeId, secretId, request: csr }: RenewalRequest,
  { ca, region, timeoutMs, signal }: HttpsRenewalOptions,
): Promise<IssuedCertificate> {
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    const tls = { ...clientTls({ ca }), servername: `server.${region}.nomad` };
    const options = { ...server, ...tls, method: 'POST', path: '/v1/join/renew', agent: false, timeout: timeoutMs };
    const outgoing = request({ ...options, signal }, resolve);
    outgoing.on('error', reject).on('timeout', () => outgoing.destroy(new Error('timed out')));
    outgoing.end(JSON.stringify({ NodeID: nodeId, SecretID: secretId, CSR: csr }));
  });
  let text = '';
  for await (const chunk of response.setEncoding('utf8') as AsyncIterable<string>) {
    text += chunk;
    if (text.length > MAX_REPLY_LENGTH) throw new Error('the reply is too large');
  }
  if (response.statusCode !== 200) throw new Error(`${response.statusCode} ${text.slice(0, MAX_QUOTED_LENGTH)}`);
  const { Certificate: certificate, CA: bundle } = JSON.parse(text) as Readonly<Record<string, unknown>>;
  if (typeof certificate !== 'string' || typeof bundle !== 'string') throw new Error('the reply has no certificate');
  return { certificate, ca: bundle };
}
