import { quoted } from '../errors.js';
import type { ProviderLink } from './provider-request.js';
import { configuredUrl, fetchDocument, linkedUrl } from './provider-request.js';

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

const withoutSlash = (url: string): string => url.replace(/\/$/, '');

export async function discover(discoveryUrl: string, link: ProviderLink): Promise<Discovery> {
  const url = configuredUrl('OIDCDiscoveryURL', `${withoutSlash(discoveryUrl)}/.well-known/openid-configuration`);
  return fetchDocument(url, link, (fields) => {
    const issuer = fields.get('issuer');
    if (typeof issuer !== 'string') throw new Error('the document names no issuer');
    if (withoutSlash(issuer) !== withoutSlash(discoveryUrl)) {
      throw new Error(`the issuer ${quoted(issuer)} differs from OIDCDiscoveryURL`);
    }
    const optional = (name: string): URL | undefined =>
      (fields.get(name) ?? '') === '' ? undefined : linkedUrl(name, fields.get(name), url);
    const methods = new Set([fields.get('token_endpoint_auth_methods_supported')].flat());
    return {
      issuer,
      keys: linkedUrl('jwks_uri', fields.get('jwks_uri'), url),
      authorization: optional('authorization_endpoint'),
      token: optional('token_endpoint'),
      userInfo: optional('userinfo_endpoint'),
      sendsIssuer: fields.get('authorization_response_iss_parameter_supported') === true,
      prefersForm: methods.has('client_secret_post') && !methods.has('client_secret_basic'),
    };
  });
}
