import type { Query } from '@steppe/http';
import { checkedByHandler, defineContract, defineRoute, LEADER_OF_REGION, namespaceOf } from '@steppe/http';
import { listOf, NAMESPACE, TEXT } from '@steppe/http/schema';
import { defineResource } from '../resource.js';
import { CAS, casParameter } from '../shared/cas-parameter.js';
import { VARIABLE_ERRORS, variableError } from './errors.js';
import { VARIABLE, VARIABLE_INPUT, VARIABLE_METADATA } from './schemas.js';

const LOCK_OPERATIONS = ['lock-acquire', 'lock-renew', 'lock-release'] as const;

const LOCKS = Object.fromEntries(
  LOCK_OPERATIONS.map((name) => [
    name,
    { ...TEXT, description: 'Without a value. Only one of them, and not with `cas`.' },
  ]),
);
const CONFLICT = { 409: { description: 'Somebody else has changed or locked the variable.', reply: VARIABLE } };

export interface WriteParameters {
  readonly checkIndex: number | undefined;
  /** `undefined` for a write of the items. */
  readonly lockOperation?: (typeof LOCK_OPERATIONS)[number] | undefined;
}

const COMMON = { commonParameters: true, answeredBy: LEADER_OF_REGION, cors: true, confidential: true } as const;
const ONE = { ...COMMON, path: '/v1/var/:path+' } as const;

/** `/v1/vars` and `/v1/var/…`: encrypted key-value items for jobs and users. */
export const VARIABLES_API = defineResource({
  name: 'variables',
  errors: VARIABLE_ERRORS,
  routes: () => ({
    list: defineContract({
      ...COMMON,
      path: '/v1/vars',
      methods: ['GET'],
      summary: 'List variables without their items.',
      describes: { query: NAMESPACE, blocks: true, isPaged: true, reply: listOf(VARIABLE_METADATA) },
      acl: checkedByHandler('of each variable Var(namespace, path, list)'),
    }),
    read: defineContract({
      ...ONE,
      methods: ['GET'],
      summary: 'Read a variable.',
      describes: { query: NAMESPACE, blocks: true, reply: VARIABLE },
      acl: checkedByHandler('Var(namespace, path, read)'),
    }),
    write: defineContract({
      ...ONE,
      methods: ['PUT', 'POST'],
      summary: 'Create a variable, or replace its items; acquire, renew or release its lock.',
      describes: {
        query: { ...NAMESPACE, ...CAS, ...LOCKS },
        body: VARIABLE_INPUT,
        reply: VARIABLE,
        otherReplies: CONFLICT,
      },
      acl: {
        ...checkedByHandler('Var(namespace of the variable, path, write)'),
        precheck: (acl, { query, path }) =>
          acl.allowVariableSearch('*')
            ? undefined
            : {
                check: 'Var',
                namespace: namespaceOf(query),
                path: path['path'] ?? '',
                operation: 'write',
                claim: undefined,
              },
      },
      parameters: writeParameters,
    }),
    delete: defineContract({
      ...ONE,
      methods: ['DELETE'],
      summary: 'Delete a variable.',
      describes: {
        query: { ...NAMESPACE, ...CAS },
        body: VARIABLE_INPUT,
        bodyIsOptional: true,
        status: 204,
        otherReplies: CONFLICT,
      },
      acl: checkedByHandler('Var(namespace, path, destroy)'),
      parameters: (query) => ({
        checkIndex: casParameter(query, (reason) => variableError('VARIABLE_CAS_INVALID', reason)),
      }),
    }),
    withoutPath: defineRoute({
      path: '/v1/var/',
      methods: ['GET', 'PUT', 'POST', 'DELETE'],
      cors: true,
      summary: 'Refuse a request without a path.',
      describes: { isRefused: true },
      acl: { requires: [], tokenErrors: 'plain' },
      handle: () => {
        throw variableError('VARIABLE_PATH_MISSING');
      },
    }),
  }),
});

/** @throws VARIABLE_CAS_INVALID, VARIABLE_LOCK_CONFLICT, VARIABLE_LOCK_AMBIGUOUS */
function writeParameters(query: Query): WriteParameters {
  const operations = LOCK_OPERATIONS.filter((operation) => query.has(operation));
  const checkIndex = casParameter(query, (reason) => variableError('VARIABLE_CAS_INVALID', reason));
  if (operations.length > 1) throw variableError('VARIABLE_LOCK_AMBIGUOUS');
  if (operations.length === 1 && checkIndex !== undefined) throw variableError('VARIABLE_LOCK_CONFLICT');
  return { checkIndex, lockOperation: operations[0] };
}
