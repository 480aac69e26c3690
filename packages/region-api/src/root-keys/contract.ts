import { ANY_SERVER, defineContract, LEADER_OF_REGION, type AclRule, type Query } from '@steppe/http';
import { flagParameter } from '@steppe/http/internal';
import { FLAG, listOf, UNIX_TIME } from '@steppe/http/schema';
import { nanosecondsToMs, parseGoInt } from '@steppe/values';
import { defineResource } from '../resource.js';
import { INDEX } from '../shared/read-meta.js';
import { ROOT_KEY_ERRORS, rootKeyError } from './errors.js';
import { KEY_ROTATED, OIDC_CONFIGURATION, PUBLIC_KEYS, ROOT_KEY } from './schemas.js';

const operator = (capability: string): AclRule => ({
  requires: [{ check: 'OperatorOp', capability }],
  tokenErrors: 'plain',
});

const ROTATE = {
  full: { ...FLAG, description: 'Whether to encrypt all variables with the new key.' },
  publish_time: { ...UNIX_TIME, description: 'From when on the key is used, Unix time in nanoseconds. Default: now.' },
};

/** The keyring, and the public keys that verify workload identities. */
export const ROOT_KEYS_API = defineResource({
  name: 'root-keys',
  errors: ROOT_KEY_ERRORS,
  routes: () => ({
    listPublicKeys: defineContract({
      path: '/.well-known/jwks.json',
      methods: ['GET'],
      summary: 'List the public keys that verify the tokens of running tasks.',
      describes: { reply: PUBLIC_KEYS },
      answeredBy: ANY_SERVER,
      acl: undefined,
    }),
    readOidcConfiguration: defineContract({
      path: '/.well-known/openid-configuration',
      methods: ['GET'],
      summary: 'Describe the keys for OpenID Connect clients; requires an issuer.',
      describes: { reply: OIDC_CONFIGURATION },
      answeredBy: ANY_SERVER,
      acl: undefined,
    }),
    list: defineContract({
      path: '/v1/operator/keyring/keys',
      methods: ['GET'],
      summary: 'List the root keys, without their secret parts.',
      describes: { reply: listOf(ROOT_KEY) },
      answeredBy: LEADER_OF_REGION,
      acl: operator('keyring-read'),
    }),
    rotate: defineContract({
      path: '/v1/operator/keyring/rotate',
      methods: ['PUT', 'POST'],
      summary: 'Create a new root key, which signs the tokens of tasks and encrypts variables.',
      describes: { query: ROTATE, reply: KEY_ROTATED },
      answeredBy: LEADER_OF_REGION,
      acl: operator('keyring-rotate'),
      parameters: (query) => ({ full: flagParameter(query, 'full'), publishTimeMs: publishTime(query) }),
    }),
    delete: defineContract({
      path: '/v1/operator/keyring/key/:id',
      methods: ['DELETE'],
      summary: 'Delete an old root key that is not in use.',
      describes: { query: { force: FLAG }, reply: INDEX },
      answeredBy: LEADER_OF_REGION,
      acl: operator('keyring-delete'),
      parameters: (query) => ({ force: flagParameter(query, 'force') }),
    }),
  }),
});

/** @throws PUBLISH_TIME_INVALID */
function publishTime(query: Query): number | undefined {
  const given = query.get('publish_time');
  const nanoseconds = parseGoInt(given || '0');
  if (nanoseconds === undefined) throw rootKeyError('PUBLISH_TIME_INVALID', given);
  return nanoseconds === 0n ? undefined : nanosecondsToMs(nanoseconds);
}
