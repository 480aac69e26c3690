import { defineRoute, empty, type HttpRouteContribution } from '@steppe/http';
import { errorMessage } from '@steppe/values';
import type { Reloader } from '../reload/reloader.js';
import { agentError } from './errors.js';
import { NAMED_AGENT, NAMED_AGENT_QUERY } from './named-agent.js';

/** `PUT /v1/agent/reload`: does the same as SIGHUP. */
export class ReloadRoutes implements HttpRouteContribution {
  readonly routes;

  constructor(reloader: Reloader) {
    this.routes = [
      defineRoute({
        path: '/v1/agent/reload',
        methods: ['PUT', 'POST'],
        summary: 'Reload the configuration and apply the settings that can change at run time.',
        describes: { query: NAMED_AGENT_QUERY },
        ...NAMED_AGENT,
        acl: { requires: ['AgentWrite'], tokenErrors: 'explained' },
        handle: async () => {
          try {
            await reloader.reload({ rejectsInvalid: true });
          } catch (error) {
            throw agentError('RELOAD_FAILED', errorMessage(error));
          }
          return empty();
        },
      }),
    ];
  }
}
