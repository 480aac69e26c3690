import { decodeValue, lenient } from '@steppe/domain/decoding/internal';
import * as v from 'valibot';
import { quoted } from '../errors.js';
import { configuredUrl, fetchDocument, linkedUrl, type ProviderLink } from './provider-request.js';

/** What Steppe uses of a provider's discovery document. Issuers of workload tokens have only keys. */
export interface Discovery {
  readonly issuer: string;
  readonly keys: URL;
  readonly authorization: URL | undefined;
  readonly token: URL | undefined;
  readonly userInfo: URL | undefined;
  /** Whether callbacks have the parameter `iss` (RFC 9207). */
  readonly sendsIssuer: boolean;
  /** Whether the provider lists authentication in the form, but not Basic authentication. */
  readonly prefersForm: boolean;
}

/** `linkedUrl` checks it, because that depends on the URL of the document. */
const LINK = v.optional(v.unknown());

const DOCUMENT = v.object({
  issuer: v.string(),
  jwks_uri: LINK,
  authorization_endpoint: LINK,
  token_endpoint: LINK,
  userinfo_endpoint: LINK,
  token_endpoint_auth_methods_supported: v.optional(v.union([v.string(), lenient.list(v.string())]), []),
  authorization_response_iss_parameter_supported: lenient.flag,
});

const withoutSlash = (url: string): string => url.replace(/\/$/, '');

export async function discover(discoveryUrl: string, link: ProviderLink): Promise<Discovery> {
  const url = configuredUrl('OIDCDiscoveryURL', `${withoutSlash(discoveryUrl)}/.well-known/openid-configuration`);
  return fetchDocument(url, link, (document) => {
    const { issuer, ...fields } = decodeValue(DOCUMENT, document, { describe: () => 'the document names no issuer' });
    if (withoutSlash(issuer) !== withoutSlash(discoveryUrl)) {
      throw new Error(`the issuer ${quoted(issuer)} differs from OIDCDiscoveryURL`);
    }
    const optional = (name: keyof typeof fields): URL | undefined =>
      (fields[name] ?? '') === '' ? undefined : linkedUrl(name, fields[name], url);
    const methods = new Set([fields.token_endpoint_auth_methods_supported].flat());
    return {
      issuer,
      keys: linkedUrl('jwks_uri', fields.jwks_uri, url),
      authorization: optional('authorization_endpoint'),
      token: optional('token_endpoint'),
      userInfo: optional('userinfo_endpoint'),
      sendsIssuer: fields.authorization_response_iss_parameter_supported,
      prefersForm: methods.has('client_secret_post') && !methods.has('client_secret_basic'),
    };
  });
}
