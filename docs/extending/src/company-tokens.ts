import { Authenticator, ContainerModule, defineExtension } from '@steppe/extension';
import { createPublicKey, verify } from 'node:crypto';

type Claims = Partial<{ aud: string; sub: string; exp: number; groups: string[] }>;

/** Accepts the Ed25519 JWTs of a company's identity provider. Its groups are the names of ACL roles. */
export default defineExtension({
  setup: ({ config }) => {
    const key = createPublicKey({ format: 'jwk', key: { kty: 'OKP', crv: 'Ed25519', x: String(config['key']) } });
    const authenticate: Authenticator['authenticate'] = (token) => {
      const [header, payload = '', signature = '', ...rest] = token.split('.');
      const signed = Buffer.from(`${header}.${payload}`);
      if (rest.length > 0 || !verify(null, signed, key, Buffer.from(signature, 'base64url'))) return undefined;
      const { aud, sub, exp, groups } = JSON.parse(Buffer.from(payload, 'base64url').toString()) as Claims;
      if (aud !== config['audience']) return { refuse: 'it was issued for another service' };
      if (sub === undefined || exp === undefined) return { refuse: 'it lacks a subject or an expiry' };
      return { name: sub, roles: groups, expiresAtMs: exp * 1_000 };
    };
    return new ContainerModule(({ bind }) => {
      bind(Authenticator).toConstantValue({ name: 'company', authenticate });
    });
  },
});
