import { apiError, json, type ApiRequest, type Reply } from '@steppe/http';
import type { HealthMonitor, HealthReport } from '../../health/health-monitor.js';
import type { HandlersOf } from '../resource.js';
import type { HEALTH_API, Role } from './contract.js';
import type { Diagnostics } from './diagnostics.js';
import { HealthReplies } from './health-replies.js';

interface HealthHandlersDeps {
  readonly region: string;
  readonly monitor: HealthMonitor;
  readonly diagnostics: Pick<Diagnostics, 'read'>;
}

export class HealthHandlers implements HandlersOf<typeof HEALTH_API> {
  readonly #deps: HealthHandlersDeps;
  readonly #replies = new HealthReplies();

  constructor(deps: HealthHandlersDeps) {
    this.#deps = deps;
  }

  health({ parameters, common }: ApiRequest<{ readonly roles: readonly Role[] | undefined }>): Reply | Promise<Reply> {
    // Nomad: the leader check runs in the requested region, so the server role is unhealthy if the region is unknown.
    const elsewhere = common.region !== '' && common.region !== this.#deps.region;
    const respond = (report: HealthReport): Reply => {
      if (elsewhere && report.server === undefined) {
        throw apiError('TARGET_REFUSED', '/v1/agent/health needs node_id or server_id to reach another region');
      }
      return this.#replies.of(elsewhere && report.server?.ok ? withoutRegion(report) : report);
    };
    const report = this.#deps.monitor.report({ roles: parameters.roles, stale: common.stale });
    return report instanceof Promise ? report.then(respond) : respond(report);
  }

  async diagnostics({ parameters }: ApiRequest<{ readonly isolation: boolean }>): Promise<Reply> {
    return json(await this.#deps.diagnostics.read(parameters));
  }
}

const withoutRegion = (report: HealthReport): HealthReport => ({
  ...report,
  server: { ok: false, message: 'No path to region' },
});
