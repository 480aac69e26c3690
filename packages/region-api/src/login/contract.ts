import { apiError } from '@steppe/http';
import { CHOSEN_BY_HANDLER } from '@steppe/http/internal';
import { aclContract, failingAclRoute } from '../acl/acl-contract.js';
import { ACL_TOKEN } from '../acl/schemas.js';
import { defineResource } from '../resource.js';
import { LOGIN_ERRORS, loginError } from './errors.js';
import { BEGIN_BODY, COMPLETE_BODY, LOGIN_BODY } from './requests.js';
import { AUTH_URL } from './schemas.js';

/** The body has the credential. Answered by the leader of the region that stores the tokens of the auth method. */
const FOR_ANYBODY = { methods: ['PUT', 'POST'], answeredBy: CHOSEN_BY_HANDLER, acl: undefined } as const;

/** Logins with a JWT or with OpenID Connect. */
export const LOGIN_API = defineResource({
  name: 'login',
  errors: LOGIN_ERRORS,
  routes: (config) => ({
    logIn: aclContract(config, {
      ...FOR_ANYBODY,
      path: '/v1/acl/login',
      summary: 'Exchange a JWT for a token.',
      body: LOGIN_BODY,
      describes: { reply: ACL_TOKEN },
    }),
    beginOidcLogin: aclContract(config, {
      ...FOR_ANYBODY,
      path: '/v1/acl/oidc/auth-url',
      summary: 'Begin a login at an OIDC provider.',
      body: BEGIN_BODY,
      describes: { reply: AUTH_URL },
    }),
    completeOidcLogin: aclContract(config, {
      ...FOR_ANYBODY,
      path: '/v1/acl/oidc/complete-auth',
      summary: 'Exchange the code of an OIDC provider for a token.',
      body: COMPLETE_BODY,
      describes: { reply: ACL_TOKEN },
    }),
    // Released routes that have no meaning.
    wrongLoginMethod: failingAclRoute(
      config,
      { path: '/v1/acl/login', methods: ['GET', 'DELETE'], summary: 'Report an invalid method.' },
      () => apiError('INVALID_METHOD'),
    ),
    invalidOidcPath: failingAclRoute(
      config,
      { path: '/v1/acl/oidc/*', methods: ['GET', 'PUT', 'POST', 'DELETE'], summary: 'Report an invalid OIDC path.' },
      () => loginError('OIDC_PATH_UNKNOWN'),
    ),
  }),
});
