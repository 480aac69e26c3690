import { defineContract, LEADER_OF_REGION } from '@steppe/http';
import { checkedLater, plainPermission, SMALL_BODY, wireBody } from '@steppe/http/internal';
import { NAMESPACE } from '@steppe/http/schema';
import { EACH_NAMESPACE } from '../namespaces/contract.js';
import { READ_POOL } from '../node-pools/contract.js';
import { defineResource } from '../resource.js';
import { LIST_POLICIES } from '../scaling/contract.js';
import { READ_JOBS, READ_NODES } from '../shared/permissions.js';
import { EACH_VARIABLE } from '../variables/contract.js';
import { LIST_CSI_VOLUMES, READ_VOLUMES } from '../volumes/contract.js';
import { SEARCH_ERRORS } from './errors.js';
import { FOUND, FOUND_NAMES, FUZZY_REQUEST, FUZZY_WIRE, PREFIX_REQUEST, PREFIX_WIRE } from './schemas.js';

export const PREFIX_BODY = wireBody(PREFIX_REQUEST, PREFIX_WIRE, { name: 'Search', limits: SMALL_BODY });
export const FUZZY_BODY = wireBody(FUZZY_REQUEST, FUZZY_WIRE, { name: 'Search', limits: SMALL_BODY });

/** Each `SearchContext` runs its own checks, because extensions add contexts. These are those of the built-in ones. */
const BY_CONTEXT = checkedLater(
  READ_JOBS.labeled((check) => `${check} for jobs, evaluations, allocations, deployments and services`),
  ...LIST_POLICIES.map((permission) => permission.labeled((check) => `${check} for scaling policies`)),
  READ_VOLUMES.labeled((check) => `${check} for host volumes`),
  LIST_CSI_VOLUMES.labeled((check) => `${check} or read-job for CSI volumes`),
  plainPermission('PluginList').labeled((check) => `${check} for plugins`),
  READ_NODES.labeled((check) => `${check} for nodes`),
  READ_POOL.labeled((check) => `of each node pool ${check}`),
  EACH_NAMESPACE,
  EACH_VARIABLE,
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
      body: PREFIX_BODY,
      describes: { query: NAMESPACE, reply: FOUND },
      commonParameters: true,
      answeredBy: LEADER_OF_REGION,
      acl: BY_CONTEXT,
    }),
    fuzzy: defineContract({
      path: '/v1/search/fuzzy',
      methods: ['PUT', 'POST'],
      summary: 'Find objects by a part of their name.',
      body: FUZZY_BODY,
      describes: { query: NAMESPACE, reply: FOUND_NAMES },
      commonParameters: true,
      answeredBy: LEADER_OF_REGION,
      acl: BY_CONTEXT,
    }),
  }),
});
