import type { Clock, Logger } from '@steppe/runtime';

const REPEAT_MS = 600_000;

const PLAIN_ON_TLS = 'it sent plain HTTP; its address must begin with https://';
const TLS_ON_PLAIN = 'it uses TLS, and this port does not; its address must begin with http://, or set tls.http';
const RPC_ON_HTTP = 'it is an agent that expects RPC; its client.servers must name the RPC port, 4647 by default';
const UNKNOWN_CA = 'no CA in tls.ca_file has signed its client certificate';
/** By the code of the failed handshake or verification. */
const TLS_MISTAKES: Readonly<Record<string, string>> = {
  ERR_SSL_NO_APPLICATION_PROTOCOL:
    'it does not offer HTTP/1.1; if it is an agent, its client.servers must name the RPC port, 4647 by default',
  ERR_SSL_PEER_DID_NOT_RETURN_A_CERTIFICATE: 'it has no client certificate, which tls.verify_https_client requires',
  ERR_SSL_TLSV1_ALERT_UNKNOWN_CA: 'it does not trust the CA of tls.cert_file; give it that CA',
  ERR_SSL_SSLV3_ALERT_CERTIFICATE_EXPIRED: 'it says that the certificate in tls.cert_file has expired',
  CERT_HAS_EXPIRED: 'its client certificate has expired',
  CERT_NOT_YET_VALID: "its client certificate is not valid yet; check this machine's clock",
  CERT_SIGNATURE_FAILURE: UNKNOWN_CA,
  DEPTH_ZERO_SELF_SIGNED_CERT: UNKNOWN_CA,
  SELF_SIGNED_CERT_IN_CHAIN: UNKNOWN_CA,
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: UNKNOWN_CA,
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: UNKNOWN_CA,
  INVALID_PURPOSE: 'its client certificate lacks the key usage clientAuth',
};

/** Logs connections that fail because of a wrong setting. Anyone can cause them, so each kind is logged only now and then. */
export class ConnectionMistakes {
  readonly #deps: { readonly clock: Clock; readonly logger: Logger };
  readonly #loggedAt = new Map<string, number>();

  constructor(deps: { readonly clock: Clock; readonly logger: Logger }) {
    this.#deps = deps;
  }

  /** @param start - the first bytes of a connection that speaks another protocol than the port */
  reportWrongProtocol(address: string, start: Buffer, isTlsPort: boolean): void {
    if (start.toString('latin1', 0, 10) === 'STEPPE-RPC') this.#log(address, RPC_ON_HTTP);
    else if (isTlsPort) this.#log(address, PLAIN_ON_TLS);
    else if (start[0] === 0x16 && start[1] === 0x03) this.#log(address, TLS_ON_PLAIN);
  }

  reportHandshakeFailure(address: string, code: string): void {
    const mistake = TLS_MISTAKES[code];
    if (mistake !== undefined) this.#log(address, mistake);
  }

  #log(address: string, mistake: string): void {
    const { clock, logger } = this.#deps;
    if (clock.monotonic() - (this.#loggedAt.get(mistake) ?? -Infinity) < REPEAT_MS) return;
    this.#loggedAt.set(mistake, clock.monotonic());
    logger.warn(`http peer ${address === '' ? '' : `${address} `}refused: ${mistake}`);
  }
}
