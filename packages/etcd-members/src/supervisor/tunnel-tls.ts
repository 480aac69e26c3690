import { checkCertificateNames } from '@steppe/rpc/internal';
import type { Clock } from '@steppe/runtime';
import { peerTimers } from '@steppe/runtime/internal';
import { trustAnchors } from '@steppe/runtime/tls/internal';
import { errorMessage } from '@steppe/values';
import {
  connect,
  type ConnectionOptions,
  type PeerCertificate,
  type SecureContext,
  type SecureContextOptions,
  type TLSSocket,
} from 'node:tls';
import type { TunnelSettings, TunnelTls } from './supervisor-messages.js';

/** ALPN identifier of the tunnels. */
export const TUNNEL_PROTOCOL = 'steppe-etcd/1';

export const contextOptions = ({
  ca,
  cert,
  key,
  minVersion = 'TLSv1.2',
  ciphers,
}: TunnelTls): SecureContextOptions => ({
  ...trustAnchors(ca),
  cert,
  key,
  minVersion,
  ...(ciphers === undefined ? {} : { ciphers }),
});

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
 * Connects to the supervisor of another server and verifies its certificate.
 * @param options - `secureContext` is cached by the caller, because creating one costs more than a refused connection
 * @throws an `Error`
 */
export function dialSupervisor(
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
    const timer = peerTimers(clock).setTimer(timeoutMs, () =>
      socket.destroy(new Error(`timed out connecting to ${address}`)),
    );
    // Never removed: an `error` event without a listener would crash the process.
    socket.on('error', (error) => {
      timer.cancel();
      reject(error);
    });
  });
}
