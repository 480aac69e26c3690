import { nanosecondsToMs, parseGoInt } from '@steppe/domain';
import type { AclRule, HttpRouteContribution, Query } from '@steppe/http';
import { ANY_SERVER, defineRoute, flagParameter, json, LEADER_OF_REGION } from '@steppe/http';
import { FLAG, listOf, UNIX_TIME } from '@steppe/http/schema';
import type { SigningKeys } from '@steppe/region';
import type { SigningKey, StateStore } from '@steppe/state';
import { SIGNING_KEYS } from '@steppe/state';
import { INDEX } from '../shared/read-meta.js';
import { rootKeyError } from './errors.js';
import { KEY_ROTATED, OIDC_CONFIGURATION, PUBLIC_KEYS, ROOT_KEY } from './schemas.js';

export interface IdentityRoutesDeps {
  readonly state: () => StateStore;
  readonly keys: () => SigningKeys;
  /** `server.oidc_issuer`; empty to disable discovery. */
  readonly issuer: string;
}

const operator = (capability: string): AclRule => ({
  requires: [{ check: 'OperatorOp', capability }],
  tokenErrors: 'plain',
});

const ROTATE = {
  full: { ...FLAG, description: 'Whether to encrypt all variables with the new key.' },
  publish_time: { ...UNIX_TIME, description: 'From when on the key is used, Unix time in nanoseconds. Default: now.' },
};

/** Public keys that verify the tokens of running tasks, and management of the root keys. */
export class IdentityRoutes implements HttpRouteContribution {
  readonly routes;

  constructor({ state, keys, issuer }: IdentityRoutesDeps) {
    this.routes = [
      defineRoute({
        path: '/.well-known/jwks.json',
        methods: ['GET'],
        summary: 'List the public keys that verify the tokens of running tasks.',
        describes: { reply: PUBLIC_KEYS },
        answeredBy: ANY_SERVER,
        acl: undefined,
        handle: () => {
          const shown = state().snapshot().rows(SIGNING_KEYS).map(publicKey);
          // Caching is safe, because new keys are published long before most of their tokens are verified.
          return json({ keys: shown }, { 'Cache-Control': 'public, max-age=60' });
        },
      }),
      defineRoute({
        path: '/.well-known/openid-configuration',
        methods: ['GET'],
        summary: 'Describe the keys for OpenID Connect clients; requires an issuer.',
        describes: { reply: OIDC_CONFIGURATION },
        answeredBy: ANY_SERVER,
        acl: undefined,
        handle: () => {
          if (issuer === '') throw rootKeyError('OIDC_DISABLED');
          return json({
            id_token_signing_alg_values_supported: ['RS256'],
            issuer,
            jwks_uri: `${issuer.replace(/\/$/, '')}/.well-known/jwks.json`,
            response_types_supported: ['code'],
            subject_types_supported: ['public'],
          });
        },
      }),
      defineRoute({
        path: '/v1/operator/keyring/keys',
        methods: ['GET'],
        summary: 'List the root keys, without their secret parts.',
        describes: { reply: listOf(ROOT_KEY) },
        answeredBy: LEADER_OF_REGION,
        acl: operator('keyring-read'),
        handle: () => {
          const snapshot = state().snapshot();
          return json(snapshot.rows(SIGNING_KEYS).map(meta), {
            'X-Nomad-Index': `${snapshot.tableIndex(SIGNING_KEYS)}`,
            'X-Nomad-KnownLeader': 'true',
            'X-Nomad-LastContact': '0',
          });
        },
      }),
      defineRoute({
        path: '/v1/operator/keyring/rotate',
        methods: ['PUT', 'POST'],
        summary: 'Create a new root key, which signs the tokens of tasks and encrypts variables.',
        describes: { query: ROTATE, reply: KEY_ROTATED },
        answeredBy: LEADER_OF_REGION,
        acl: operator('keyring-rotate'),
        parameters: (query) => ({ full: flagParameter(query, 'full'), publishTimeMs: publishTime(query) }),
        handle: async ({ parameters }) => {
          const { index, value } = await keys().rotate(parameters);
          return json({ Index: index, Key: meta(value) }, { 'X-Nomad-Index': `${index}` });
        },
      }),
      defineRoute({
        path: '/v1/operator/keyring/key/:id',
        methods: ['DELETE'],
        summary: 'Delete an old root key that is not in use.',
        describes: { query: { force: FLAG }, reply: INDEX },
        answeredBy: LEADER_OF_REGION,
        acl: operator('keyring-delete'),
        parameters: (query) => ({ force: flagParameter(query, 'force') }),
        handle: async ({ path, parameters }) => {
          const { index } = await keys().remove(path['id'] ?? '', parameters);
          return json({ Index: index }, { 'X-Nomad-Index': `${index}` });
        },
      }),
    ];
  }
}

/** @throws PUBLISH_TIME_INVALID */
function publishTime(query: Query): number | undefined {
  const given = query.get('publish_time');
  const nanoseconds = parseGoInt(given || '0');
  if (nanoseconds === undefined) throw rootKeyError('PUBLISH_TIME_INVALID', given);
  return nanoseconds === 0n ? undefined : nanosecondsToMs(nanoseconds);
}

const publicKey = ({ id, algorithm, publicKey: key }: SigningKey) => ({ ...key, alg: algorithm, kid: id, use: 'sig' });

const meta = ({ id, state, createTimeMs, publishTimeMs = 0, createIndex, modifyIndex }: SigningKey) => ({
  // Nomad names only the algorithm for variables.
  Algorithm: 'aes256-gcm',
  CreateIndex: createIndex,
  CreateTime: createTimeMs * 1_000_000,
  KeyID: id,
  ModifyIndex: modifyIndex,
  PublishTime: publishTimeMs * 1_000_000,
  State: state,
});
