import { X509Certificate } from 'node:crypto';
import type { Socket } from 'node:net';
import { setImmediate } from 'node:timers/promises';
import { TLSSocket, type DetailedPeerCertificate } from 'node:tls';

const MAX_CHAIN_LENGTH = 10;

const splitBundle = (bundle: string): readonly string[] =>
  bundle.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [];

/** Open TLS connections. A handshake checks a certificate only once, so they would outlast the removal of its CA. */
export class PeerTrust {
  /** The CAs that were trusted when each peer was last checked. */
  readonly #bundles = new Map<TLSSocket, string>();
  #current: string | undefined;
  #certifiedKeys: readonly Buffer[] = [];

  /** @param bundle - the CAs of its handshake, which may have begun before the last update */
  add(socket: Socket, bundle: string): void {
    if (!(socket instanceof TLSSocket) || socket.destroyed) return;
    this.#bundles.set(socket, bundle);
    socket.once('close', () => this.#bundles.delete(socket));
    this.#check(socket);
  }

  /**
   * Closes the connections whose peers none of these CAs has certified.
   * @param certifiedKeys - public keys that they are known to have certified since. Their holders stay connected
   * @returns whether there were any
   */
  async update(bundle: string, certifiedKeys: readonly Buffer[] = []): Promise<boolean> {
    this.#certifiedKeys = certifiedKeys;
    this.#current = bundle;
    let hasClosed = false;
    // A server has thousands of connections, and verifying them at once would stall it.
    for (const socket of this.#bundles.keys()) {
      if (!this.#check(socket)) continue;
      hasClosed ||= socket.destroyed;
      await setImmediate();
    }
    return hasClosed;
  }

  /** @returns whether the peer had to be verified */
  #check(socket: TLSSocket): boolean {
    const [before = '', current] = [this.#bundles.get(socket), this.#current];
    if (current === undefined || splitBundle(before).every((ca) => current.includes(ca))) return false;
    const hasCertifiedKey = this.#certifiedKeys.some((key) => socket.getPeerCertificate()?.pubkey?.equals(key));
    if (hasCertifiedKey || isCertified(socket, current)) this.#bundles.set(socket, current);
    else socket.destroy();
    return true;
  }
}

function isCertified(socket: TLSSocket, bundle: string): boolean {
  try {
    const cas = splitBundle(bundle).map((pem) => new X509Certificate(pem));
    let link: DetailedPeerCertificate = socket.getPeerCertificate(true);
    for (let length = 0; length < MAX_CHAIN_LENGTH; length += 1) {
      const certificate = new X509Certificate(link.raw);
      if (cas.some((ca) => ca.raw.equals(certificate.raw) || certificate.verify(ca.publicKey))) return true;
      link = link.issuerCertificate;
      // Node.js links the certificates by their names alone.
      const issuer = new X509Certificate(link.raw);
      if (!issuer.ca || issuer.raw.equals(certificate.raw) || !certificate.verify(issuer.publicKey)) break;
    }
  } catch {
    // The chain ends without a trusted CA. A peer that is still valid connects again.
  }
  return false;
}
