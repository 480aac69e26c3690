import { CHOSEN_BY_HANDLER } from '@steppe/http';
import { aclContract } from '../acl/acl-contract.js';
import { ACL_TOKEN } from '../acl/schemas.js';
import { defineResource } from '../resource.js';
import { LOGIN_ERRORS } from './errors.js';
import { AUTH_URL, AUTH_URL_REQUEST, COMPLETE_AUTH_REQUEST, LOGIN_REQUEST } from './schemas.js';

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
      describes: { body: LOGIN_REQUEST, reply: ACL_TOKEN },
    }),
    beginOidcLogin: aclContract(config, {
      ...FOR_ANYBODY,
      path: '/v1/acl/oidc/auth-url',
      summary: 'Begin a login at an OIDC provider.',
      describes: { body: AUTH_URL_REQUEST, reply: AUTH_URL },
    }),
    completeOidcLogin: aclContract(config, {
      ...FOR_ANYBODY,
      path: '/v1/acl/oidc/complete-auth',
      summary: 'Exchange the code of an OIDC provider for a token.',
      describes: { body: COMPLETE_AUTH_REQUEST, reply: ACL_TOKEN },
    }),
  }),
});
