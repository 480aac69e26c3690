import { AUTHORITATIVE, LEADER_OF_REGION } from '@steppe/http';
import { objectOf, TEXT } from '@steppe/http/schema';
import { defineResource } from '../resource.js';
import { aclContract } from './acl-contract.js';
import { ACL_ERRORS } from './errors.js';
import { policyContracts } from './policy-contract.js';
import { roleContracts } from './role-contract.js';
import { ACL_TOKEN, EXPLAIN_REQUEST, EXPLANATION } from './schemas.js';
import { tokenContracts } from './token-contract.js';

/** `/v1/acl/…`: tokens, roles and policies. */
export const ACL_API = defineResource({
  name: 'acl',
  errors: ACL_ERRORS,
  routes: (config) => ({
    bootstrap: aclContract(config, {
      path: '/v1/acl/bootstrap',
      methods: ['PUT', 'POST'],
      summary: 'Create the first management token.',
      describes: {
        body: objectOf(
          {},
          { BootstrapSecret: { ...TEXT, description: 'Secret of the token. Default: a random one.' } },
        ),
        bodyIsOptional: true,
        reply: ACL_TOKEN,
      },
      answeredBy: AUTHORITATIVE,
      acl: undefined,
    }),
    explain: aclContract(config, {
      path: '/v1/acl/explain',
      methods: ['PUT', 'POST'],
      summary: 'Explain why a token, a role or policies pass a check or not.',
      describes: { body: EXPLAIN_REQUEST, reply: EXPLANATION },
      answeredBy: LEADER_OF_REGION,
      acl: { requires: [], later: 'Mgmt, except for the own token', tokenErrors: 'denied' },
    }),
    ...policyContracts(config),
    ...roleContracts(config),
    ...tokenContracts(config),
  }),
});
