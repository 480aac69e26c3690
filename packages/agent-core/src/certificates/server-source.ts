import { certificatesIn, isHost } from '@steppe/certificates/internal';
import type { ClientRuntime } from '@steppe/client';
import type { AgentConfig } from '@steppe/config';
import { isJoinQuery } from '@steppe/config/internal';
import type { RpcClient } from '@steppe/rpc';
import type { Clock } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import { isIP } from 'node:net';
import type { JoinResolver } from '../join/join-resolver.js';
import { NodeRenewCertificate, type IssuedCertificate, type RenewalRequest } from '../rpc/certificate-methods.js';
import { hostOf } from './certificate-issuer.js';
import type { CertificateSource } from './certificate-renewal.js';
import { readPem } from './pem-files.js';

const CALL_TIMEOUT_MS = 10_000;
/** Short, because a usable certificate is already there. */
const REISSUE_TIMEOUT_MS = 2_000;
const DEFAULT_HTTP_PORT = 4646;

interface ServerSourceDeps {
  readonly config: () => AgentConfig;
  readonly client: Pick<ClientRuntime, 'nodeId' | 'nodeSecret' | 'rememberedServers' | 'servers'>;
  readonly rpc: Pick<RpcClient, 'call'>;
  readonly resolver: Pick<JoinResolver, 'resolve'>;
  readonly clock: Clock;
}

type Attempt = readonly [address: string, host: string, ask: () => Promise<IssuedCertificate>];

/** A client asks its servers in turn, because some may have no CA key. */
export class ServerSource implements CertificateSource {
  readonly #deps: ServerSourceDeps;

  constructor(deps: ServerSourceDeps) {
    this.#deps = deps;
  }

  async obtain(
    request: string,
    { isInvalid, signal }: { readonly isInvalid: boolean; readonly signal: AbortSignal },
  ): Promise<IssuedCertificate> {
    const { client } = this.#deps;
    const renewal = { nodeId: client.nodeId, secretId: client.nodeSecret.reveal(), request };
    const problems: string[] = [];
    for (const [address, host, ask] of isInvalid
      ? await this.#renewByHttps(renewal, signal)
      : this.#byRpc(renewal, signal)) {
      try {
        const issued = await ask();
        return (await this.#reissueForOwnAddress(issued, host, renewal, signal)) ?? issued;
      } catch (error) {
        signal.throwIfAborted();
        problems.push(`${address}: ${errorMessage(error)}`);
      }
    }
    const cause = problems.join('; ') || 'no servers are known';
    throw new Error(
      isInvalid
        ? `it is not valid yet, or it has expired; if this persists, run "steppe join" again (${cause})`
        : cause,
    );
  }

  /**
   * A certificate names the address that its request has come from. If that was not the advertised one, this asks again
   * from there. @returns `undefined` if that is needless or impossible, as behind NAT
   */
  async #reissueForOwnAddress(
    issued: IssuedCertificate,
    host: string,
    renewal: RenewalRequest,
    signal: AbortSignal,
  ): Promise<IssuedCertificate | undefined> {
    const { advertise, region, ports } = this.#deps.config();
    const localAddress = hostOf(advertise.http);
    const hasAddress = ({ certificate }: IssuedCertificate): boolean =>
      certificatesIn(certificate)[0]?.checkIP(localAddress) !== undefined;
    // A certificate cannot name the zone of an IPv6 address, and a client never gets the address of a server.
    if (isIP(localAddress) === 0 || localAddress.includes('%') || localAddress === host || hasAddress(issued))
      return undefined;
    const { renewByHttps } = await import('./https-renewal.js');
    const options = { ca: issued.ca, region, signal, clock: this.#deps.clock, timeoutMs: REISSUE_TIMEOUT_MS };
    for (const port of likelyPorts(ports)) {
      const reissued = await renewByHttps({ host, port, localAddress }, renewal, options).catch(() => undefined);
      if (reissued !== undefined) return hasAddress(reissued) ? reissued : undefined;
    }
    return undefined;
  }

  #byRpc(renewal: RenewalRequest, signal: AbortSignal): readonly Attempt[] {
    const { client, rpc } = this.#deps;
    const options = { signal, timeoutMs: CALL_TIMEOUT_MS };
    return client
      .servers()
      .map((server) => [server, hostOf(server), () => rpc.call(server, NodeRenewCertificate, renewal, options)]);
  }

  /** RPC refuses a certificate outside of its period. */
  async #renewByHttps(renewal: RenewalRequest, signal: AbortSignal): Promise<readonly Attempt[]> {
    const { client, region, ports, tls } = this.#deps.config();
    const { renewByHttps } = await import('./https-renewal.js');
    const options = {
      ca: await readPem('tls.ca_file', tls.caFile),
      region,
      signal,
      clock: this.#deps.clock,
      timeoutMs: CALL_TIMEOUT_MS,
    };
    const remembered = await this.#deps.client.rememberedServers();
    const { addresses } = await this.#deps.resolver.resolve(client.serverJoin.retryJoin, signal);
    const servers = [
      ...this.#deps.client.servers(),
      ...client.servers.filter((entry) => !isJoinQuery(entry)),
      ...addresses,
      ...remembered,
    ];
    const hosts = [...new Set(servers.map(hostOf).filter(isHost))];
    return likelyPorts(ports).flatMap((port) =>
      hosts.map(
        (host): Attempt => [`${host} port ${port}`, host, () => renewByHttps({ host, port }, renewal, options)],
      ),
    );
  }
}

/** A client knows only the RPC ports of its servers, so it guesses their HTTP ports. */
export const likelyPorts = ({ http }: AgentConfig['ports']): readonly number[] => [
  ...new Set([http || DEFAULT_HTTP_PORT, DEFAULT_HTTP_PORT]),
];
