import type { AgentName, AnsweredBy, Query } from '@steppe/http';
import { AGENT } from '@steppe/http/schema';
import { parseTarget } from './monitor/log-options.js';
import { hasTarget } from './target-query.js';

/**
 * For routes of Nomad that answer for the agent that receives the request, in whatever region the request is for. Only
 * requests that name another agent go there.
 */
export const NAMED_AGENT = {
  parameters: (query: Query): AgentName => {
    const target = parseTarget(query);
    return hasTarget(target) ? { ...target, region: query.get('region') } : target;
  },
  answeredBy: { kind: 'agent', name: (name) => name, unnamed: 'this-agent' } satisfies AnsweredBy<AgentName>,
} as const;

/** Their parameters, for the description of the API. */
export const NAMED_AGENT_QUERY = {
  ...AGENT,
  region: { type: 'string', description: 'Region of the named agent. Default: that of this agent.' },
} as const;
