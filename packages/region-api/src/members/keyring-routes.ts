import { Secret } from '@steppe/domain';
import type { KeyOperations, KeyringReply, Membership } from '@steppe/gossip';
import type { HttpRouteContribution } from '@steppe/http';
import { AGENT_WRITE, apiError, decodeJsonObject, defineRoute, json } from '@steppe/http';
import { oneOf } from '@steppe/http/schema';
import { memberError } from './errors.js';
import { KEYRING, KEYRING_REQUEST } from './schemas.js';

const CHANGES = ['install', 'use', 'remove', 'rotate'] as const;
type Change = (typeof CHANGES)[number];

/**
 * `/v1/agent/keyring/{list,install,use,remove}`: the gossip pool's encryption keys. `rotate` is specific to Steppe and
 * moves the pool to a new key in phases.
 */
export class KeyringRoutes implements HttpRouteContribution {
  readonly routes;

  constructor(membership: () => Membership) {
    this.routes = [
      defineRoute({
        path: '/v1/agent/keyring/*',
        // Nomad: every method is accepted.
        methods: 'any',
        summary: 'List, install, use or remove a gossip encryption key, or rotate to a new one.',
        describes: {
          methods: ['GET', 'PUT'],
          path: { '*': oneOf('list', ...CHANGES) },
          body: KEYRING_REQUEST,
          bodyIsOptional: true,
          reply: KEYRING,
        },
        role: { needs: 'server', otherwise: 'ROLE_MISSING' },
        // Also required for the list, because it contains the keys.
        acl: AGENT_WRITE,
        parameters: (_query, path) => path['*'] ?? '',
        handle: async (request) => {
          const keyring = membership().keyring();
          const operation = request.parameters;
          if (operation === 'list') return reply(await keyring.list());
          if (!isChange(operation)) throw memberError('KEYRING_OPERATION_UNKNOWN');
          return reply(await change(keyring, operation, decodeKey(await request.body())));
        },
      }),
    ];
  }
}

const isChange = (text: string): text is Change => (CHANGES as readonly string[]).includes(text);

function change(keyring: KeyOperations, operation: Change, key: Secret): Promise<KeyringReply> {
  return keyring[operation](key);
}

function decodeKey(body: Buffer): Secret {
  const key = decodeJsonObject(body).get('key') ?? '';
  if (typeof key !== 'string') throw apiError('BODY_INVALID', 'Key must be a string');
  return new Secret(key);
}

/** The list contains the keys as text, so callers who can read it can use them. */
function reply({ keys, primaryKeys, messages, numNodes }: KeyringReply) {
  return json({
    Keys: Object.fromEntries(keys),
    Messages: Object.fromEntries(messages),
    NumNodes: numNodes,
    // Differs from Nomad: lists also include the primary keys, which show the progress of a rotation.
    ...(primaryKeys.size === 0 ? {} : { PrimaryKeys: Object.fromEntries(primaryKeys) }),
  });
}
