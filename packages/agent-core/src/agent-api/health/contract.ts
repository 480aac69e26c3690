import { defineContract } from '@steppe/http';
import { flagParameter } from '@steppe/http/internal';
import { FLAG, INTEGER, listOf, named, objectOf, oneOf, TEXT, TIME } from '@steppe/http/schema';
import { agentError } from '../../routes/errors.js';
import { NAMED_AGENT, NAMED_AGENT_QUERY } from '../../routes/named-agent.js';
import { AGENT_HEALTH } from '../../routes/schemas/agent.js';
import { defineResource } from '../resource.js';

export type Role = 'client' | 'server';

const DIAGNOSTICS = named(
  'AgentDiagnostics',
  objectOf(
    {
      Checks: listOf(
        objectOf({ Message: TEXT, Name: TEXT, OK: FLAG, Role: oneOf('client', 'server') }, { Code: TEXT }),
      ),
      Disks: listOf(
        objectOf({ AvailableBytes: INTEGER, FreeInodes: INTEGER, Inodes: INTEGER, Path: TEXT, SizeBytes: INTEGER }),
      ),
      Time: TIME,
    },
    { IsolationGaps: listOf(objectOf({ Code: TEXT, Detail: TEXT })) },
  ),
);

/** `health` is for probes, and needs a token only if it names an agent. `diagnostics` shows every check, so that no problem hides another. */
export const HEALTH_API = defineResource({
  name: 'agent-health',
  errors: {},
  routes: () => ({
    health: defineContract({
      path: '/v1/agent/health',
      methods: ['GET'],
      summary: 'Check the health of the enabled roles: 200 if all are healthy, else 500.',
      describes: {
        query: {
          type: { ...listOf(oneOf('client', 'server')), description: 'Role to check. Default: the enabled roles.' },
          ...NAMED_AGENT_QUERY,
        },
        reply: AGENT_HEALTH,
      },
      commonParameters: true,
      acl: undefined,
      answeredBy: NAMED_AGENT.answeredBy,
      // The handler reports an unknown region as unhealthy.
      ignoresRegion: true,
      parameters: (query) => {
        const { nodeId, serverId, region = '' } = NAMED_AGENT.parameters(query);
        return { nodeId, serverId, region, roles: query.has('type') ? query.all('type').map(roleOf) : undefined };
      },
    }),
    diagnostics: defineContract({
      path: '/v1/agent/diagnostics',
      methods: ['GET'],
      summary: 'Read the result of each health check, the free space and the time of an agent.',
      describes: {
        query: { ...NAMED_AGENT_QUERY, isolation: { ...FLAG, description: 'Adds `IsolationGaps`.' } },
        reply: DIAGNOSTICS,
      },
      ...NAMED_AGENT,
      parameters: (query) => ({ ...NAMED_AGENT.parameters(query), isolation: flagParameter(query, 'isolation') }),
      acl: { requires: ['AgentRead'], tokenErrors: 'explained' },
    }),
  }),
});

function roleOf(text: string): Role {
  if (text !== 'client' && text !== 'server') throw agentError('HEALTH_TYPE_UNKNOWN', text);
  return text;
}
