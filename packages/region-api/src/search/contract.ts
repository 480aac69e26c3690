import { checkedByHandler, defineContract, LEADER_OF_REGION } from '@steppe/http';
import { NAMESPACE } from '@steppe/http/schema';
import { defineResource } from '../resource.js';
import { SEARCH_ERRORS } from './errors.js';
import { FOUND, FOUND_NAMES, FUZZY_REQUEST, PREFIX_REQUEST } from './schemas.js';

const BY_CONTEXT = checkedByHandler(
  'NsOp(namespace, read-job) for jobs, evaluations, allocations and deployments, NodeRead for nodes, of each node pool PoolOp(name, read), of each namespace Ns(name), of each variable Var(namespace, path, list)',
);

/** `/v1/search` and `/v1/search/fuzzy`: find objects by id or name. */
export const SEARCH_API = defineResource({
  name: 'search',
  errors: SEARCH_ERRORS,
  routes: () => ({
    prefix: defineContract({
      path: '/v1/search',
      methods: ['PUT', 'POST'],
      summary: 'Find objects by the prefix of their id.',
      describes: { query: NAMESPACE, body: PREFIX_REQUEST, reply: FOUND },
      commonParameters: true,
      answeredBy: LEADER_OF_REGION,
      acl: BY_CONTEXT,
    }),
    fuzzy: defineContract({
      path: '/v1/search/fuzzy',
      methods: ['PUT', 'POST'],
      summary: 'Find objects by a part of their name.',
      describes: { query: NAMESPACE, body: FUZZY_REQUEST, reply: FOUND_NAMES },
      commonParameters: true,
      answeredBy: LEADER_OF_REGION,
      acl: BY_CONTEXT,
    }),
  }),
});
