import { NAMESPACE_WIRE } from '@steppe/domain';
import { defineContract, LEADER_OF_REGION, MANAGEMENT, type AclRule } from '@steppe/http';
import { AUTHORITATIVE, checkedLater, Permission, wireBody, type HandlerCheck } from '@steppe/http/internal';
import { FILTER, FLAG, listOf, PREFIX } from '@steppe/http/schema';
import { defineResource } from '../resource.js';
import { HASH } from '../shared/hash-parameter.js';
import { NAMESPACE_ERRORS } from './errors.js';
import { NAMESPACE_INPUT, NAMESPACE_OUTPUT } from './schemas.js';

export const USE_NAMESPACE = new Permission((namespace: string) => ({ check: 'Ns', namespace }), 'name');
export const EACH_NAMESPACE: HandlerCheck = USE_NAMESPACE.labeled((check) => `of each namespace ${check}`);
export const NAMESPACE_BODY = wireBody(NAMESPACE_INPUT, NAMESPACE_WIRE, { name: 'Namespace' });

const HASHES = { hashes: { ...FLAG, description: 'Adds the `Hash` that a write can require. Specific to Steppe.' } };
const READ = { commonParameters: true, answeredBy: LEADER_OF_REGION } as const;
const WRITE = { commonParameters: true, answeredBy: AUTHORITATIVE } as const;

const ANY_CAPABILITY: AclRule = {
  requires: [USE_NAMESPACE.required(({ path }) => path['name'] ?? '')],
  tokenErrors: 'plain',
};

/** `/v1/namespaces` and `/v1/namespace/…`. */
export const NAMESPACES_API = defineResource({
  name: 'namespaces',
  errors: NAMESPACE_ERRORS,
  routes: () => ({
    list: defineContract({
      ...READ,
      path: '/v1/namespaces',
      methods: ['GET'],
      summary: 'List the namespaces in which the caller has any permission.',
      describes: { query: { ...PREFIX, ...FILTER, ...HASHES }, blocks: true, reply: listOf(NAMESPACE_OUTPUT) },
      acl: checkedLater(EACH_NAMESPACE),
    }),
    upsert: defineContract({
      ...WRITE,
      path: '/v1/namespace',
      methods: ['PUT', 'POST'],
      summary: 'Create or replace a namespace.',
      body: NAMESPACE_BODY,
      describes: { query: HASH },
      acl: MANAGEMENT,
    }),
    read: defineContract({
      ...READ,
      path: '/v1/namespace/:name',
      methods: ['GET'],
      summary: 'Read a namespace.',
      describes: { query: HASHES, blocks: true, reply: NAMESPACE_OUTPUT },
      acl: ANY_CAPABILITY,
    }),
    upsertByName: defineContract({
      ...WRITE,
      path: '/v1/namespace/:name',
      methods: ['PUT', 'POST'],
      summary: 'Create or replace the namespace with this name.',
      body: NAMESPACE_BODY,
      describes: { query: HASH },
      acl: MANAGEMENT,
    }),
    delete: defineContract({
      ...WRITE,
      path: '/v1/namespace/:name',
      methods: ['DELETE'],
      summary: 'Delete a namespace; all its jobs must be dead.',
      describes: {},
      acl: MANAGEMENT,
    }),
  }),
});
