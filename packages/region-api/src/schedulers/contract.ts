import { NAMED_AGENT, NAMED_AGENT_QUERY } from '@steppe/agent-core/internal';
import { defineContract, LEADER_OF_REGION, MANAGEMENT, type RoleRule } from '@steppe/http';
import { AGENT_READ, AGENT_WRITE, OPERATOR_READ, OPERATOR_WRITE } from '@steppe/http/internal';
import { TEXT } from '@steppe/http/schema';
import { defineResource } from '../resource.js';
import { CAS, casParameter } from '../shared/cas-parameter.js';
import { SCHEDULER_ERRORS } from './errors.js';
import { CONFIGURATION_BODY, WORKERS_BODY } from './requests.js';
import { CHANGED, CONFIGURATION, WORKER_CONFIGURATION, WORKERS } from './schemas.js';

const SERVER_ROLE: RoleRule = { needs: 'server', otherwise: 'SERVER_ONLY', beforeMethod: true };

/** The scheduler workers of a server, the region's scheduler configuration, and `/v1/system`. */
export const SCHEDULERS_API = defineResource({
  name: 'schedulers',
  errors: SCHEDULER_ERRORS,
  routes: () => ({
    workers: defineContract({
      path: '/v1/agent/schedulers',
      methods: ['GET'],
      summary: 'List the scheduler workers of a server.',
      describes: { query: NAMED_AGENT_QUERY, reply: WORKERS },
      ...NAMED_AGENT,
      role: SERVER_ROLE,
      acl: AGENT_READ,
    }),
    readWorkerConfig: defineContract({
      path: '/v1/agent/schedulers/config',
      methods: ['GET'],
      summary: 'Read the number of scheduler workers of a server, and their job types.',
      describes: { query: NAMED_AGENT_QUERY, reply: WORKER_CONFIGURATION },
      ...NAMED_AGENT,
      role: SERVER_ROLE,
      acl: AGENT_READ,
    }),
    writeWorkerConfig: defineContract({
      path: '/v1/agent/schedulers/config',
      methods: ['PUT', 'POST'],
      summary: 'Change the scheduler workers of a server until it restarts.',
      body: WORKERS_BODY,
      describes: {
        query: {
          ...NAMED_AGENT_QUERY,
          hash: { ...TEXT, description: 'Writes only if this is still current.' },
        },
        reply: WORKER_CONFIGURATION,
      },
      ...NAMED_AGENT,
      role: SERVER_ROLE,
      acl: AGENT_WRITE,
    }),
    readConfig: defineContract({
      path: '/v1/operator/scheduler/configuration',
      methods: ['GET'],
      summary: 'Read the scheduler configuration of the region.',
      describes: { blocks: true, reply: CONFIGURATION },
      commonParameters: true,
      answeredBy: LEADER_OF_REGION,
      acl: OPERATOR_READ,
    }),
    writeConfig: defineContract({
      path: '/v1/operator/scheduler/configuration',
      methods: ['PUT', 'POST'],
      summary: 'Replace the scheduler configuration of the region.',
      body: CONFIGURATION_BODY,
      describes: { query: CAS, reply: CHANGED },
      commonParameters: true,
      answeredBy: LEADER_OF_REGION,
      acl: OPERATOR_WRITE,
      parameters: (query) => ({ cas: casParameter(query) }),
    }),
    retireRule: defineContract({
      path: '/v1/steppe/rule/:name+',
      methods: ['DELETE'],
      summary: 'Let servers work without an admission or placement rule that the region has had.',
      describes: {},
      commonParameters: true,
      answeredBy: LEADER_OF_REGION,
      acl: MANAGEMENT,
    }),
    collectGarbage: defineContract({
      path: '/v1/system/gc',
      methods: ['PUT'],
      summary: 'Run garbage collection.',
      describes: {},
      commonParameters: true,
      answeredBy: LEADER_OF_REGION,
      acl: MANAGEMENT,
    }),
    reconcileSummaries: defineContract({
      path: '/v1/system/reconcile/summaries',
      methods: ['PUT'],
      summary: 'Do nothing, because job summaries are computed on request.',
      describes: {},
      commonParameters: true,
      answeredBy: LEADER_OF_REGION,
      acl: MANAGEMENT,
    }),
  }),
});
