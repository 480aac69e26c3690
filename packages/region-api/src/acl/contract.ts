import { LEADER_OF_REGION } from '@steppe/http';
import { AUTHORITATIVE, withChecks } from '@steppe/http/internal';
import { defineResource } from '../resource.js';
import { MANAGE } from '../shared/permissions.js';
import { aclContract } from './acl-contract.js';
import { ACL_ERRORS } from './errors.js';
import { policyContracts } from './policy-contract.js';
import { BOOTSTRAP_BODY, EXPLAIN_BODY } from './requests.js';
import { roleContracts } from './role-contract.js';
import { ACL_TOKEN, EXPLANATION } from './schemas.js';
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
      body: BOOTSTRAP_BODY,
      describes: { reply: ACL_TOKEN },
      answeredBy: AUTHORITATIVE,
      acl: undefined,
    }),
    explain: aclContract(config, {
      path: '/v1/acl/explain',
      methods: ['PUT', 'POST'],
      summary: 'Explain why a token, a role or policies pass a check or not.',
      body: EXPLAIN_BODY,
      describes: { reply: EXPLANATION },
      answeredBy: LEADER_OF_REGION,
      acl: withChecks(
        { requires: [], tokenErrors: 'denied' },
        MANAGE.labeled((check) => `${check}, except for the own token`),
      ),
    }),
    ...policyContracts(config),
    ...roleContracts(config),
    ...tokenContracts(config),
  }),
});
