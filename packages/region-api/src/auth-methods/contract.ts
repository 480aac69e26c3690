import type { AgentConfig } from '@steppe/config';
import { decodeAuthMethodChange, decodeBindingRuleChange } from '@steppe/domain/internal';
import { apiError, jsonBody, LEADER_OF_REGION, type HttpMethod } from '@steppe/http';
import { AUTHORITATIVE, decodedBody } from '@steppe/http/internal';
import { listOf } from '@steppe/http/schema';
import { aclContract, failingAclRoute, MANAGEMENT_DENIED } from '../acl/acl-contract.js';
import { defineResource } from '../resource.js';
import { HASH } from '../shared/hash-parameter.js';
import { AUTH_METHOD_ERRORS, authMethodError } from './errors.js';
import {
  AUTH_METHOD,
  AUTH_METHOD_REQUEST,
  AUTH_METHOD_STUB,
  BINDING_RULE,
  BINDING_RULE_REQUEST,
  BINDING_RULE_STUB,
} from './schemas.js';

export const METHOD_BODY = decodedBody(AUTH_METHOD_REQUEST, (body) => decodeAuthMethodChange(jsonBody(body)));
export const RULE_BODY = decodedBody(BINDING_RULE_REQUEST, (body) => decodeBindingRuleChange(jsonBody(body)));

const READ = { methods: ['GET'], answeredBy: LEADER_OF_REGION, acl: MANAGEMENT_DENIED } as const;
const WRITE = { methods: ['PUT', 'POST'], answeredBy: AUTHORITATIVE, acl: MANAGEMENT_DENIED } as const;

const CHANGES: readonly HttpMethod[] = ['PUT', 'POST', 'DELETE'];

/** Released routes that have no meaning. They stay, and answer like any wrong method. */
const wrongMethods = (config: AgentConfig, path: string, methods: readonly HttpMethod[]) =>
  failingAclRoute(config, { path, methods, summary: 'Report an invalid method.' }, () => apiError('INVALID_METHOD'));

/** Auth methods and their binding rules. */
export const AUTH_METHODS_API = defineResource({
  name: 'auth-methods',
  errors: AUTH_METHOD_ERRORS,
  routes: (config) => ({
    listMethods: aclContract(config, {
      ...READ,
      path: '/v1/acl/auth-methods',
      summary: 'List the names and types of the auth methods.',
      describes: { blocks: true, reply: listOf(AUTH_METHOD_STUB) },
      // Users choose a method before they have a token.
      acl: undefined,
    }),
    createMethod: aclContract(config, {
      ...WRITE,
      path: '/v1/acl/auth-method',
      summary: 'Create or change an auth method.',
      body: METHOD_BODY,
      describes: { reply: AUTH_METHOD },
    }),
    readMethod: aclContract(config, {
      ...READ,
      path: '/v1/acl/auth-method/:name',
      summary: 'Read an auth method, without its secrets.',
      describes: { blocks: true, reply: AUTH_METHOD },
    }),
    updateMethod: aclContract(config, {
      ...WRITE,
      path: '/v1/acl/auth-method/:name',
      summary: 'Change an auth method. Omitted fields keep their values.',
      body: METHOD_BODY,
      describes: { query: HASH, reply: AUTH_METHOD },
    }),
    deleteMethod: aclContract(config, {
      ...WRITE,
      path: '/v1/acl/auth-method/:name',
      methods: ['DELETE'],
      summary: 'Delete an auth method.',
      describes: {},
    }),
    methodWithoutName: failingAclRoute(
      config,
      {
        path: '/v1/acl/auth-method/',
        methods: ['GET', ...CHANGES],
        summary: 'Report a missing auth method name.',
      },
      () => authMethodError('ACL_AUTH_METHOD_NAME_MISSING'),
    ),
    invalidMethodPath: failingAclRoute(
      config,
      {
        path: '/v1/acl/auth-method/*',
        methods: ['GET', ...CHANGES],
        summary: 'Report an invalid path below an auth method.',
      },
      () => authMethodError('ACL_AUTH_METHOD_UNKNOWN'),
    ),
    changeMethodList: wrongMethods(config, '/v1/acl/auth-methods', CHANGES),
    unnamedMethod: wrongMethods(config, '/v1/acl/auth-method', ['GET', 'DELETE']),
    listRules: aclContract(config, {
      ...READ,
      path: '/v1/acl/binding-rules',
      summary: 'List the binding rules.',
      describes: { blocks: true, reply: listOf(BINDING_RULE_STUB) },
    }),
    createRule: aclContract(config, {
      ...WRITE,
      path: '/v1/acl/binding-rule',
      summary: 'Create a binding rule.',
      body: RULE_BODY,
      describes: { reply: BINDING_RULE },
    }),
    readRule: aclContract(config, {
      ...READ,
      path: '/v1/acl/binding-rule/:id',
      summary: 'Read a binding rule.',
      describes: { blocks: true, reply: BINDING_RULE },
    }),
    updateRule: aclContract(config, {
      ...WRITE,
      path: '/v1/acl/binding-rule/:id',
      summary: 'Change a binding rule. Omitted fields keep their values.',
      body: RULE_BODY,
      describes: { query: HASH, reply: BINDING_RULE },
    }),
    deleteRule: aclContract(config, {
      ...WRITE,
      path: '/v1/acl/binding-rule/:id',
      methods: ['DELETE'],
      summary: 'Delete a binding rule.',
      describes: {},
    }),
    ruleWithoutId: failingAclRoute(
      config,
      {
        path: '/v1/acl/binding-rule/',
        methods: ['GET', ...CHANGES],
        summary: 'Report a missing binding rule id.',
      },
      () => authMethodError('ACL_BINDING_RULE_ID_MISSING'),
    ),
    invalidRulePath: failingAclRoute(
      config,
      {
        path: '/v1/acl/binding-rule/*',
        methods: ['GET', ...CHANGES],
        summary: 'Report an invalid path below a binding rule.',
      },
      () => authMethodError('ACL_BINDING_RULE_UNKNOWN'),
    ),
    changeRuleList: wrongMethods(config, '/v1/acl/binding-rules', CHANGES),
    unnamedRule: wrongMethods(config, '/v1/acl/binding-rule', ['GET', 'DELETE']),
  }),
});
