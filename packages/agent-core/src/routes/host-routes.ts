import { defineRoute, json, type HttpRouteContribution } from '@steppe/http';
import { AGENT } from '@steppe/http/schema';
import type { HostData } from '../host/host-data.js';
import { agentError } from './errors.js';
import { HOST } from './schemas/agent.js';
import { hasTarget, targetQuery } from './target-query.js';

/** `GET /v1/agent/host`: information about the machine of an agent. */
export class HostRoutes implements HttpRouteContribution {
  readonly routes;

  constructor({ read }: { readonly read: () => Promise<HostData> }) {
    this.routes = [
      defineRoute({
        path: '/v1/agent/host',
        methods: ['GET'],
        summary: 'Read the operating system, network, disks and redacted environment of a machine.',
        describes: { query: AGENT, reply: HOST },
        commonParameters: true,
        acl: { requires: ['AgentDebug'], tokenErrors: 'explained' },
        parameters: (query) => {
          const target = targetQuery(query);
          if (target.nodeId !== '' && target.serverId !== '') throw agentError('HOST_TARGETS_CONFLICT');
          return target;
        },
        answeredBy: {
          kind: 'agent',
          name: (name) => name,
          unnamed: 'this-agent',
          acceptsEmptyName: true,
        },
        handle: async ({ parameters, agentId }) => {
          const data = await read();
          // Nomad: without a target, the reply consists of the host data only, which scripts rely on.
          return json(hasTarget(parameters) ? { AgentID: agentId, HostData: data } : data);
        },
      }),
    ];
  }
}
