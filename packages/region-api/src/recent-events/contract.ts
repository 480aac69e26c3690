import { defineContract, type Query } from '@steppe/http';
import { checkedLater, SERVER_OF_REGION } from '@steppe/http/internal';
import { INTEGER, listOf, named, NAMESPACE, objectOf, oneOf, TEXT } from '@steppe/http/schema';
import { defineResource } from '../resource.js';
import { READ_JOBS, READ_NODES } from '../shared/permissions.js';
import { RECENT_EVENT_ERRORS, recentEventError } from './errors.js';

const RECENT_EVENT = named(
  'RecentEvent',
  objectOf({
    ID: { ...TEXT, description: 'Of the job, node or server.' },
    Level: oneOf('info', 'success', 'warning', 'error'),
    Message: TEXT,
    Name: TEXT,
    Namespace: TEXT,
    Time: TEXT,
    Topic: oneOf('Job', 'Node', 'Server'),
  }),
);

/** The history that the console and `steppe events` show. Specific to Steppe. */
export const RECENT_EVENTS_API = defineResource({
  name: 'recent-events',
  errors: RECENT_EVENT_ERRORS,
  routes: () => ({
    list: defineContract({
      path: '/v1/event/recent',
      methods: ['GET'],
      summary: 'List the recent events of jobs, nodes and servers, the newest first.',
      describes: {
        query: { ...NAMESPACE, limit: { ...INTEGER, description: 'Maximum number of events. Default: all.' } },
        reply: listOf(RECENT_EVENT),
      },
      parameters: (query) => ({ limit: decodeLimit(query) }),
      commonParameters: true,
      answeredBy: SERVER_OF_REGION,
      acl: checkedLater(
        READ_JOBS.labeled((check) => `${check} for jobs`),
        READ_NODES.labeled((check) => `${check} for nodes and servers`),
      ),
    }),
  }),
});

function decodeLimit(query: Query): number | undefined {
  const text = query.get('limit');
  if (text === '') return undefined;
  if (!/^[1-9]\d*$/.test(text)) throw recentEventError('EVENT_LIMIT_INVALID');
  return Number(text);
}
