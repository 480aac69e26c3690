import { defineContract, type AclRule, type Query } from '@steppe/http';
import { AGENT_READ, AGENT_WRITE } from '@steppe/http/internal';
import { AGENT } from '@steppe/http/schema';
import { LOG_SETTINGS } from '../../routes/schemas/agent.js';
import { FRAMES_OR_TEXT } from '../../routes/schemas/streams.js';
import { defineResource } from '../resource.js';
import { FOLLOW_QUERY, parseFollow } from './follow-options.js';
import { CHANGE_BODY } from './level-change.js';
import { EXPORT_QUERY, MONITOR_QUERY, parseExport, parseMonitor, parseTarget } from './log-options.js';
import { LOGGING_AGENT } from './logging-agent.js';

// Differs from Nomad: an invalid credential is a 403, not an empty stream.
const READ_LOGS: AclRule = { requires: ['AgentRead'], tokenErrors: 'denied' };

const LOG_LEVEL = {
  path: '/v1/agent/log-level',
  commonParameters: true,
  validateFirst: true,
  parameters: (query: Query) => ({ target: parseTarget(query) }),
  answeredBy: { ...LOGGING_AGENT, acceptsEmptyName: false },
} as const;

/** The live and past log of an agent. `log-level`, which sets temporary levels of single loggers, is specific to Steppe. */
export const LOGS_API = defineResource({
  name: 'agent-logs',
  errors: {},
  routes: () => ({
    monitor: defineContract({
      path: '/v1/agent/monitor',
      methods: 'any',
      summary: 'Stream the log of an agent.',
      describes: {
        query: { ...MONITOR_QUERY, ...FOLLOW_QUERY, ...AGENT },
        reply: [
          ...FRAMES_OR_TEXT,
          { media: 'text/event-stream', isStream: true },
          { media: 'application/x-ndjson', isStream: true },
        ],
      },
      commonParameters: true,
      acl: READ_LOGS,
      validateFirst: true,
      parameters: (query) => ({ ...parseMonitor(query), ...parseFollow(query) }),
      answeredBy: LOGGING_AGENT,
    }),
    export: defineContract({
      path: '/v1/agent/monitor/export',
      methods: 'any',
      summary: 'Export the past log of an agent from its log file or the system journal.',
      describes: { query: { ...EXPORT_QUERY, ...AGENT }, reply: FRAMES_OR_TEXT },
      commonParameters: true,
      acl: READ_LOGS,
      validateFirst: true,
      parameters: parseExport,
      answeredBy: LOGGING_AGENT,
    }),
    readLevels: defineContract({
      ...LOG_LEVEL,
      methods: ['GET'],
      summary: 'Read the log level of an agent, and the temporary levels of single loggers.',
      describes: { query: AGENT, reply: LOG_SETTINGS },
      acl: AGENT_READ,
    }),
    setLevel: defineContract({
      ...LOG_LEVEL,
      methods: ['PUT', 'POST'],
      summary: 'Set a temporary log level for a logger and those below it.',
      body: CHANGE_BODY,
      describes: { query: AGENT, reply: LOG_SETTINGS },
      acl: AGENT_WRITE,
    }),
  }),
});
