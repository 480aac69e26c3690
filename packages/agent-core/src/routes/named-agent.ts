import type { AgentName, AnsweredBy, Query } from '@steppe/http';
import { AGENT } from '@steppe/http/schema';
import { parseTarget } from '../agent-api/logs/log-options.js';
import { hasTarget } from './target-query.js';

/**
 * For routes that the receiving agent handles, unless the request names another. Parameters of the route's own are
 * added to the result of `parameters`.
 */
export const NAMED_AGENT = {
  parameters: (query: Query): AgentName => {
    const target = parseTarget(query);
    return { nodeId: target.nodeId, serverId: target.serverId, region: hasTarget(target) ? query.get('region') : '' };
  },
  answeredBy: { kind: 'agent', name: (name) => name, unnamed: 'this-agent' } satisfies AnsweredBy<AgentName>,
} as const;

/** Their parameters, for the OpenAPI document. */
export const NAMED_AGENT_QUERY = {
  ...AGENT,
  region: { type: 'string', description: 'Region of the named agent. Default: that of this agent.' },
} as const;
