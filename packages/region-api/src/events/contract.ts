import type { AclRule, Query } from '@steppe/http';
import { defineContract, namespaceOf, SERVER_OF_REGION } from '@steppe/http';
import { listOf, NAMESPACE, TEXT } from '@steppe/http/schema';
import { EventFilter } from '@steppe/region-client';
import { defineResource } from '../resource.js';
import { READ_CAPABILITY as READ_VOLUME } from '../volumes/contract.js';
import { EVENT_ERRORS, eventError } from './errors.js';
import { EVENTS } from './schemas.js';

export const READ_JOB = 'read-job';
/** The required permissions depend on the requested topics. */
const BY_TOPIC: AclRule = {
  requires: [
    {
      label: 'NsOp(namespace, read-job) for jobs, evaluations, allocations and deployments',
      of: ({ query }) =>
        filterOf(query).hasNamespaced
          ? { check: 'NsOp', namespace: namespaceOf(query), operation: READ_JOB }
          : undefined,
    },
    {
      label: `NsOp(namespace, ${READ_VOLUME}) for host volumes`,
      of: ({ query }) =>
        hasVolumes(query) ? { check: 'NsOp', namespace: namespaceOf(query), operation: READ_VOLUME } : undefined,
    },
    {
      label: 'NodeRead for nodes',
      of: ({ query }) => (filterOf(query).hasNodes ? { check: 'NodeRead' } : undefined),
    },
    {
      label: 'Mgmt for everything',
      of: ({ query }) => (needsManagement(query) ? { check: 'Mgmt' } : undefined),
    },
  ],
  later: 'of each variable Var(namespace, path, list)',
  tokenErrors: 'denied',
};

const QUERY = {
  index: { type: 'integer', minimum: 0, description: 'Starts with the write that has this index.' },
  topic: { ...listOf(TEXT), description: 'Such as `Job`, or `Job:web` for one object. Default: all.' },
} as const;

/** `GET /v1/event/stream`: streams state changes. */
export const EVENTS_API = defineResource({
  name: 'events',
  errors: EVENT_ERRORS,
  routes: () => ({
    stream: defineContract({
      path: '/v1/event/stream',
      methods: ['GET'],
      summary:
        'Stream changes of jobs, evaluations, allocations, nodes, node pools, host volumes, variables and ACL objects.',
      describes: {
        query: { ...NAMESPACE, ...QUERY },
        reply: { media: 'application/json', isStream: true, schema: EVENTS },
      },
      commonParameters: true,
      answeredBy: SERVER_OF_REGION,
      acl: BY_TOPIC,
    }),
  }),
});

const isVolumeTopic = (topic: string): boolean => /^HostVolume(:|$)/.test(topic);

export const hasVolumes = (query: Query): boolean => query.all('topic').some(isVolumeTopic);

function needsManagement(query: Query): boolean {
  if (!hasVolumes(query)) return filterOf(query).hasOthers;
  return query.all('topic').some((topic) => !isVolumeTopic(topic) && filterOf(query, [topic]).hasOthers);
}

/** @throws EVENT_TOPIC_INVALID */
export function filterOf(query: Query, topics: readonly string[] = query.all('topic')): EventFilter {
  try {
    return new EventFilter(topics);
  } catch (error) {
    if (error instanceof RangeError) throw eventError('EVENT_TOPIC_INVALID', error.message);
    throw error;
  }
}
