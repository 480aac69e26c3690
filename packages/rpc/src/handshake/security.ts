import type { Secret } from '@steppe/values';
import type { RpcAuthentication } from './peer-identity.js';

/** This agent's certificates, in PEM format. */
export interface RpcTls {
  /** CAs whose certificates are accepted. */
  readonly ca: string | Buffer;
  readonly cert: string | Buffer;
  readonly key: string | Buffer;
  /** Where `cert` comes from, for messages. */
  readonly certFile?: string;
  /** Default: `TLSv1.2`, the lowest version allowed. */
  readonly minVersion?: 'TLSv1.2' | 'TLSv1.3';
  /** OpenSSL cipher list. Default: that of Node.js. */
  readonly ciphers?: string;
  /**
   * Nomad's `verify_server_hostname`. A server always needs `server.<region>.nomad` in its certificate. `true`: a
   * client needs that or `client.<region>.nomad`. `false`: a certificate without such a name is also valid for a
   * client, unless it is a CLI certificate.
   */
  readonly verifyServerHostname: boolean;
}

/**
 * How this agent authenticates itself and its peers. Uses the strongest configured method: TLS, then cluster keys, then
 * none. Both sides must use the same. All settings are read for each connection, so certificates and keys can change at
 * runtime without affecting open sessions.
 */
export interface RpcSecurity {
  readonly tls?: () => RpcTls | undefined;
  /**
   * Shared keys in base64, the preferred one first. Two agents can connect if they have one in common. A rotation that
   * installs the new key on all agents before it removes the old one therefore cuts none of them off.
   */
  readonly clusterKeys?: () => readonly Secret[];
  /**
   * Keys of a client agent, from `deriveClientKey`, used instead of `clusterKeys` when it dials. A listener accepts the
   * client keys of all its cluster keys, for the role `client` only.
   */
  readonly clientKeys?: () => readonly Secret[];
  /**
   * A key that only this process has, for its calls to itself when there is neither TLS nor another key. A peer without
   * this key is accepted only as a client on the same machine.
   */
  readonly ownKey?: Secret | undefined;
  /** Without TLS and keys: also accepts peers on other machines, without authentication. */
  readonly insecure?: boolean;
}

/** The security settings of one connection, read when it begins. */
export interface ConnectionSecurity {
  readonly authentication: RpcAuthentication;
  readonly tls: RpcTls | undefined;
  readonly keys: readonly Secret[];
  readonly clientKeys: readonly Secret[];
  readonly insecure: boolean;
  readonly hasOnlyOwnKey?: boolean;
}

export function securityNow({
  tls,
  clusterKeys,
  clientKeys,
  ownKey,
  insecure = false,
}: RpcSecurity): ConnectionSecurity {
  const certificates = tls?.();
  if (certificates !== undefined) {
    return { authentication: 'certificate', tls: certificates, keys: [], clientKeys: [], insecure };
  }
  const [keys, ofClient] = [nonEmpty(clusterKeys?.()), nonEmpty(clientKeys?.())];
  const authentication = keys.length + ofClient.length > 0 ? 'cluster-key' : 'none';
  if (authentication === 'none' && ownKey !== undefined) {
    return {
      authentication: 'cluster-key',
      tls: undefined,
      keys: [ownKey],
      clientKeys: [],
      insecure,
      hasOnlyOwnKey: true,
    };
  }
  return { authentication, tls: undefined, keys, clientKeys: ofClient, insecure };
}

const nonEmpty = (keys: readonly Secret[] = []): readonly Secret[] => keys.filter((key) => !key.isEmpty);
