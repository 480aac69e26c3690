import { defineContract, type AclRule, type Query, type RequestRequirement } from '@steppe/http';
import { namespaceOf, Permission, SERVER_OF_REGION, withChecks } from '@steppe/http/internal';
import { listOf, NAMESPACE, TEXT } from '@steppe/http/schema';
import { EventFilter } from '@steppe/region-client';
import { defineResource } from '../resource.js';
import { MANAGE, READ_NODES, READ_PLUGINS } from '../shared/permissions.js';
import { EACH_VARIABLE } from '../variables/contract.js';
import { EVENT_ERRORS, eventError } from './errors.js';
import { EVENTS } from './schemas.js';

const capability = (operation: string): Permission<string> =>
  new Permission((namespace: string) => ({ check: 'NsOp', namespace, operation }), 'namespace');

export const READ_JOB_EVENTS = capability('read-job');
export const READ_VOLUME_EVENTS = capability('host-volume-read');
export const READ_CSI_VOLUME_EVENTS = capability('csi-read-volume');

/** Limits a requirement to requests for one of the topics. */
const forTopics = (
  { label, of }: RequestRequirement,
  topics: string,
  isRequested: (query: Query) => boolean,
): RequestRequirement => ({
  label: `${label} for ${topics}`,
  of: (target) => (isRequested(target.query) ? of(target) : undefined),
});

const BY_TOPIC: AclRule = withChecks(
  {
    requires: [
      forTopics(
        READ_JOB_EVENTS.required(({ query }) => namespaceOf(query)),
        'jobs, evaluations, allocations, deployments and services',
        (query) => createFilter(query).hasNamespaced,
      ),
      forTopics(
        READ_VOLUME_EVENTS.required(({ query }) => namespaceOf(query)),
        'host volumes',
        (query) => hasTopic(query, 'HostVolume'),
      ),
      forTopics(
        READ_CSI_VOLUME_EVENTS.required(({ query }) => namespaceOf(query)),
        'CSI volumes',
        (query) => hasTopic(query, 'CSIVolume'),
      ),
      forTopics(
        READ_PLUGINS.required(() => undefined),
        'CSI plugins',
        (query) => hasTopic(query, 'CSIPlugin'),
      ),
      forTopics(
        READ_NODES.required(() => undefined),
        'nodes',
        (query) => createFilter(query).hasNodes,
      ),
      forTopics(
        MANAGE.required(() => undefined),
        'other topics',
        needsManagement,
      ),
    ],
    // With `*`, the handler repeats these for each namespace.
    handlerChecks: [READ_JOB_EVENTS, READ_VOLUME_EVENTS, READ_CSI_VOLUME_EVENTS],
    tokenErrors: 'denied',
  },
  EACH_VARIABLE,
);

const QUERY = {
  gaps: {
    type: 'boolean',
    description: 'Whether to send `{"Gap":true}` first if events since `index` may be missing.',
  },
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
        'Stream changes of jobs, evaluations, allocations, nodes, node pools, volumes, plugins, variables and ACL objects.',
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

const isStorageTopic = (topic: string): boolean => /^(HostVolume|CSIVolume|CSIPlugin)(:|$)/.test(topic);

export const hasTopic = (query: Query, name: string): boolean =>
  query.all('topic').some((topic) => topic === name || topic.startsWith(`${name}:`));

function needsManagement(query: Query): boolean {
  const topics = query.all('topic');
  if (!topics.some(isStorageTopic)) return createFilter(query).hasOthers;
  return topics.some((topic) => !isStorageTopic(topic) && createFilter(query, [topic]).hasOthers);
}

/** @throws EVENT_TOPIC_INVALID */
export function createFilter(query: Query, topics: readonly string[] = query.all('topic')): EventFilter {
  try {
    return new EventFilter(topics);
  } catch (error) {
    if (error instanceof RangeError) throw eventError('EVENT_TOPIC_INVALID', error.message);
    throw error;
  }
}
