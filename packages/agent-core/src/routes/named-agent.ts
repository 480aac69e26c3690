import type { AgentName, AnsweredBy, Query } from '@steppe/http';
import { AGENT } from '@steppe/http/schema';
import { parseTarget } from './monitor/log-options.js';
import { hasTarget } from './target-query.js';

/**
 * For routes that Nomad handles on the receiving agent, regardless of `region`. A request is forwarded only if it names
 * another agent.
 */
export const NAMED_AGENT = {
  parameters: (query: Query): AgentName => {
    const target = parseTarget(query);
    return hasTarget(target) ? { ...target, region: query.get('region') } : target;
  },
  answeredBy: { kind: 'agent', name: (name) => name, unnamed: 'this-agent' } satisfies AnsweredBy<AgentName>,
} as const;

/** Their parameters, for the OpenAPI document. */
export const NAMED_AGENT_QUERY = {
  ...AGENT,
  region: { type: 'string', description: 'Region of the named agent. Default: that of this agent.' },
} as const;
