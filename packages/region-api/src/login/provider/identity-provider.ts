import type { AuthMethod } from '@steppe/domain/internal';
import type { Claims } from '@steppe/region/internal';
import type { Clock, Logger } from '@steppe/runtime';
import { errorMessage, type Secret } from '@steppe/values';
import { checkAudience, checkIssuer, checkTimes } from '../jwt/check-claims.js';
import { configuredKeys, fetchKeys, type KeySource } from '../jwt/key-sources.js';
import { verifySignature } from '../jwt/verify-signature.js';
import { discover, type Discovery } from './discovery.js';
import { configuredUrl, type ProviderLink } from './provider-request.js';
import { RemoteDocument } from './remote-document.js';

interface IdentityProviderDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  /** Ends the fetches, which belong to no single request. */
  readonly signal: AbortSignal;
}

const given = (pems: readonly string[]): readonly string[] => pems.filter((pem) => pem !== '');

/** The issuer that one version of an auth method trusts: its cached documents, and the verification of its tokens. */
export class IdentityProvider {
  /** For the discovery document and the endpoints that it names. */
  readonly link: ProviderLink;
  readonly discovery: RemoteDocument<Discovery>;
  readonly #method: AuthMethod;
  readonly #deps: IdentityProviderDeps;
  #keySources: readonly KeySource[] | undefined;

  constructor(method: AuthMethod, deps: IdentityProviderDeps) {
    const { config } = method;
    this.#method = method;
    this.#deps = deps;
    this.link = { cas: given(config.discoveryCaPem), clock: deps.clock, signal: deps.signal };
    this.discovery = new RemoteDocument(() => discover(config.oidcDiscoveryUrl, this.link), deps);
  }

  /** Verifies the signature, times, audience and issuer of a JWT. No error quotes the token. */
  async verify(jwt: Secret): Promise<Claims> {
    const { config } = this.#method;
    this.#keySources ??= this.#createKeySources();
    let claims: Claims;
    try {
      claims = await verifySignature(jwt.reveal(), config.signingAlgs, this.#keySources);
      checkTimes(claims, config, this.#deps.clock.now());
      checkAudience(claims, config.boundAudiences);
    } catch (error) {
      throw new Error(`unable to verify signature of JWT token: ${errorMessage(error)}`, { cause: error });
    }
    checkIssuer(claims, config.boundIssuer);
    return claims;
  }

  /** Verifies only the signature, for signed user info, which has no times. */
  verifySignature(jwt: string): Promise<Claims> {
    this.#keySources ??= this.#createKeySources();
    return verifySignature(jwt, this.#method.config.signingAlgs, this.#keySources);
  }

  #createKeySources(): readonly KeySource[] {
    const { type, config } = this.#method;
    const { jwtValidationPubKeys, jwksUrl, jwksCaCert, oidcDiscoveryUrl } = config;
    const sources: KeySource[] = [];
    if (type === 'JWT' && jwtValidationPubKeys.length > 0) sources.push(configuredKeys(jwtValidationPubKeys));
    if (type === 'JWT' && jwksUrl !== '') {
      const link = { ...this.link, cas: given([jwksCaCert]) };
      sources.push(new RemoteDocument(async () => fetchKeys(configuredUrl('JWKSURL', jwksUrl), link), this.#deps));
    }
    if (oidcDiscoveryUrl !== '') {
      sources.push(
        new RemoteDocument(async () => fetchKeys((await this.discovery.read()).keys, this.link), this.#deps),
      );
    }
    return sources;
  }
}
