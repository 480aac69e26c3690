import { errorMessage } from '@steppe/domain';
import type { HttpRouteContribution } from '@steppe/http';
import { defineRoute, empty } from '@steppe/http';
import type { Reloader } from '../reload/reloader.js';

/** `PUT /v1/agent/reload`: does the same as SIGHUP. */
export class ReloadRoutes implements HttpRouteContribution {
  readonly routes;

  constructor(reloader: Reloader) {
    this.routes = [
      defineRoute({
        path: '/v1/agent/reload',
        methods: ['PUT', 'POST'],
        summary: 'Reload the configuration and apply the settings that can change at run time.',
        describes: {},
        acl: { requires: ['AgentWrite'], tokenErrors: 'explained' },
        handle: async () => {
          try {
            await reloader.reload();
          } catch (error) {
            throw new Error(`reloading config failed: ${errorMessage(error)}`, { cause: error });
          }
          return empty();
        },
      }),
    ];
  }
}
