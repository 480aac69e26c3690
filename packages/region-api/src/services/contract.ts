import { defineContract, defineRoute, inNamespace, LEADER_OF_REGION } from '@steppe/http';
import { checkedLater, Permission } from '@steppe/http/internal';
import { listOf, NAMESPACE } from '@steppe/http/schema';
import { defineResource } from '../resource.js';
import { READ_JOBS } from '../shared/permissions.js';
import { SERVICE_ERRORS, serviceError } from './errors.js';
import { SERVICE, SERVICE_NAMES } from './schemas.js';

/** A workload may read the services of any namespace that it requests by name. */
export const READ_SERVICES = new Permission(
  (subject: { readonly namespace: string; readonly isWorkload: boolean }) => ({ check: 'Svc', ...subject }),
  { namespace: 'namespace', isWorkload: false },
);
const READ = checkedLater(
  READ_SERVICES,
  READ_JOBS.labeled((check) => `with * of each namespace ${check}`),
);

const CHOOSE = {
  choose: {
    type: 'string',
    pattern: String.raw`^\d{1,9}\|.+$`,
    description: 'Number of instances to return, and a text such as `2|web`: the same text selects the same ones.',
  },
} as const;

const HEALTHY = {
  healthy: {
    type: 'boolean',
    description:
      "Whether to leave out instances that are not healthy. With either value, instances have the field `Health`. Default: the agent's `service_discovery.only_healthy`.",
  },
} as const;

const TAGS = {
  tags: {
    type: 'boolean',
    description:
      'With `false`, the lists of tags are empty, and without `healthy=true` a blocking query waits only for services to appear or disappear.',
  },
} as const;

const COMMON = { commonParameters: true, answeredBy: LEADER_OF_REGION } as const;

/** `/v1/services` and `/v1/service/…`: the service registry. */
export const SERVICES_API = defineResource({
  name: 'services',
  errors: SERVICE_ERRORS,
  routes: () => ({
    list: defineContract({
      ...COMMON,
      path: '/v1/services',
      methods: ['GET'],
      summary: 'List the names and tags of all services.',
      describes: { query: { ...NAMESPACE, ...HEALTHY, ...TAGS }, blocks: true, reply: listOf(SERVICE_NAMES) },
      configurableParameter: 'healthy',
      acl: READ,
    }),
    withoutName: defineRoute({
      ...COMMON,
      path: '/v1/service/',
      methods: ['GET', 'DELETE'],
      summary: 'Answer that the name of a service is missing.',
      describes: { isRefused: true },
      acl: { requires: [], tokenErrors: 'plain' },
      handle: () => {
        throw serviceError('SERVICE_NAME_MISSING');
      },
    }),
    read: defineContract({
      ...COMMON,
      path: '/v1/service/:path+',
      methods: ['GET'],
      summary: 'List the instances of a service.',
      describes: {
        query: { ...NAMESPACE, ...CHOOSE, ...HEALTHY },
        blocks: true,
        isPaged: true,
        reply: listOf(SERVICE),
      },
      configurableParameter: 'healthy',
      acl: READ,
    }),
    delete: defineContract({
      ...COMMON,
      path: '/v1/service/:path+',
      methods: ['DELETE'],
      summary: 'Delete an instance of a service; the path is its name and its id.',
      describes: { query: NAMESPACE, reply: { type: 'null' } },
      acl: inNamespace('submit-job', 'delete-service-registration'),
    }),
  }),
});
