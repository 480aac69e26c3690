import { checkCertificateNames } from '@steppe/rpc';
import type { Clock } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import type { ConnectionOptions, PeerCertificate, SecureContext, SecureContextOptions, TLSSocket } from 'node:tls';
import { connect } from 'node:tls';
import type { TunnelSettings, TunnelTls } from './keeper-messages.js';

/** The protocol that both sides negotiate within TLS. */
export const TUNNEL_PROTOCOL = 'steppe-etcd/1';

export const contextOptions = ({
  ca,
  cert,
  key,
  minVersion = 'TLSv1.2',
  ciphers,
}: TunnelTls): SecureContextOptions => ({
  ca: splitCertificates(ca),
  cert,
  key,
  minVersion,
  ...(ciphers === undefined ? {} : { ciphers }),
});

/** Node.js only uses the first certificate of a text. */
const splitCertificates = (text: string): string[] =>
  text.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [text];

/** Returns why a certificate does not belong to a server of the region, or `undefined` if it does. */
export function refusedCertificate(
  { subjectaltname = '' }: Pick<PeerCertificate, 'subjectaltname'>,
  { region, tls }: Pick<TunnelSettings, 'region' | 'tls'>,
): Error | undefined {
  // Certificates that are derived from the cluster key have no names, and only servers can derive them.
  if (!tls.isNameNeeded && subjectaltname === '') return undefined;
  try {
    checkCertificateNames(subjectaltname, { role: 'server', region, id: '' }, true);
    return undefined;
  } catch (error) {
    return new Error(errorMessage(error));
  }
}

/**
 * Connects to the keeper of another server and checks its certificate.
 * @param options - with the context of `settings.tls`, because creating it takes longer than a refused connection
 * @throws an `Error`
 */
export function dialKeeper(
  address: string,
  settings: TunnelSettings,
  {
    clock,
    timeoutMs,
    secureContext,
  }: { readonly clock: Clock; readonly timeoutMs: number; readonly secureContext: SecureContext },
): Promise<TLSSocket> {
  const [, host = '', port = ''] = /^\[?(.+?)\]?:(\d+)$/.exec(address) ?? [];
  const options: ConnectionOptions = {
    host,
    port: Number(port),
    secureContext,
    ALPNProtocols: [TUNNEL_PROTOCOL],
    checkServerIdentity: (_, certificate) => refusedCertificate(certificate, settings),
  };
  return new Promise((resolve, reject) => {
    const socket = connect(options, () => {
      timer.cancel();
      socket.setNoDelay(true).setKeepAlive(true, 10_000);
      resolve(socket);
    });
    const timer = clock.setTimer(timeoutMs, () => socket.destroy(new Error(`${address} is silent`)));
    // This listener stays, because a later error of a socket without one would end the process.
    socket.on('error', (error) => {
      timer.cancel();
      reject(error);
    });
  });
}
