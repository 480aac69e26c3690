import type { WorkloadClaim } from '@steppe/acl';
import { VARIABLE_WIRE, type Variable, type VariableKey } from '@steppe/domain';
import { defineContract, defineRoute, jsonBody, LEADER_OF_REGION, type Query } from '@steppe/http';
import {
  checkedLater,
  decodedBody,
  namespaceOf,
  Permission,
  withFilters,
  type HandlerCheck,
} from '@steppe/http/internal';
import { listOf, NAMESPACE, TEXT } from '@steppe/http/schema';
import { defineResource } from '../resource.js';
import { CAS, casParameter } from '../shared/cas-parameter.js';
import { MANAGE } from '../shared/permissions.js';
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

interface VariableAccess extends VariableKey {
  /** The identity claim of a calling task, which may read and list the variables of its own job. */
  readonly claim?: WorkloadClaim | undefined;
}

const variablePermission = (operation: string, placeholder = 'namespace'): Permission<VariableAccess> =>
  new Permission<VariableAccess>(
    ({ namespace, path, claim }) => ({ check: 'Var', namespace, path, operation, claim }),
    { namespace: placeholder, path: 'path' },
  );

export const LIST_VARIABLE = variablePermission('list');
export const READ_VARIABLE = variablePermission('read');
export const WRITE_VARIABLE = variablePermission('write', 'namespace of the variable');
export const DESTROY_VARIABLE = variablePermission('destroy');
export const EACH_VARIABLE: HandlerCheck = LIST_VARIABLE.labeled((check) => `of each variable ${check}`);
const LOCK_FILTER = MANAGE.labeled((check) => `${check} for locks`);
const CONFLICT_FILTERS = [READ_VARIABLE.labeled((check) => `${check} for the items in a conflict`), LOCK_FILTER];

const decodeVariable = (body: Buffer): Variable => VARIABLE_WIRE.decode(jsonBody(body) ?? {}, 'Variable');

export const VARIABLE_BODY = decodedBody(VARIABLE_INPUT, decodeVariable);
/** To delete a locked variable, the holder names its lock as in a write. */
export const LOCK_BODY = decodedBody(
  VARIABLE_INPUT,
  (body) => (body.length === 0 ? undefined : decodeVariable(body).lock),
  { isOptional: true },
);

const COMMON = { commonParameters: true, answeredBy: LEADER_OF_REGION, cors: true, confidential: true } as const;
const ONE = { ...COMMON, path: '/v1/var/:path+', revealsSecrets: true } as const;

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
      acl: withFilters(checkedLater(EACH_VARIABLE), LOCK_FILTER),
    }),
    read: defineContract({
      ...ONE,
      methods: ['GET'],
      summary: 'Read a variable.',
      describes: { query: NAMESPACE, blocks: true, reply: VARIABLE },
      acl: withFilters(checkedLater(READ_VARIABLE), LOCK_FILTER),
    }),
    write: defineContract({
      ...ONE,
      methods: ['PUT', 'POST'],
      summary: 'Create a variable, or replace its items; acquire, renew or release its lock.',
      body: VARIABLE_BODY,
      describes: { query: { ...NAMESPACE, ...CAS, ...LOCKS }, reply: VARIABLE, otherReplies: CONFLICT },
      acl: {
        ...withFilters(checkedLater(WRITE_VARIABLE), ...CONFLICT_FILTERS),
        precheck: (acl, { query, path }) =>
          acl.allowVariableSearch('*')
            ? undefined
            : WRITE_VARIABLE.of({ namespace: namespaceOf(query), path: path['path'] ?? '' }),
      },
      parameters: writeParameters,
    }),
    delete: defineContract({
      ...ONE,
      methods: ['DELETE'],
      summary: 'Delete a variable.',
      body: LOCK_BODY,
      describes: { query: { ...NAMESPACE, ...CAS }, status: 204, otherReplies: CONFLICT },
      acl: withFilters(checkedLater(DESTROY_VARIABLE), ...CONFLICT_FILTERS),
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
