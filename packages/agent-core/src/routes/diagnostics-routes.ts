import type { IsolationProbe } from '@steppe/client/internal';
import type { AgentConfig } from '@steppe/config';
import { readDataDiskSpace } from '@steppe/config/internal';
import { defineRoute, json, type HttpRouteContribution } from '@steppe/http';
import { flagParameter } from '@steppe/http/internal';
import { FLAG, INTEGER, listOf, named, objectOf, oneOf, TEXT, TIME } from '@steppe/http/schema';
import type { Clock } from '@steppe/runtime';
import { FairSemaphore, raceDeadline } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { HEALTHY, type HealthCheck } from '../health/health-check.js';
import { HealthMonitor } from '../health/health-monitor.js';
import { NAMED_AGENT, NAMED_AGENT_QUERY } from './named-agent.js';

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

const DISKS_TIMEOUT_MS = 2_000;
const PROBE_TIMEOUT_MS = 30_000;

interface DiagnosticsDeps {
  readonly checks: readonly HealthCheck[];
  readonly probes: readonly IsolationProbe[];
  readonly clock: Clock;
}

/** `GET /v1/agent/diagnostics`: unlike `/v1/agent/health`, it shows every check, so that no problem hides another. */
export class DiagnosticsRoutes implements HttpRouteContribution {
  readonly routes;

  constructor(config: AgentConfig, { checks, probes, clock }: DiagnosticsDeps) {
    const roles = { server: config.server.enabled, client: config.client.enabled };
    const disks = new FairSemaphore([1]);
    const run = async (check: HealthCheck): Promise<object> => {
      const monitor = new HealthMonitor(roles, { checks: [check], clock });
      const report = await monitor.report({ roles: [check.role], stale: true });
      const { ok, message, code } = report[check.role] ?? HEALTHY;
      return {
        Name: check.name,
        Role: check.role,
        OK: ok,
        Message: message,
        ...(code !== undefined && { Code: code }),
      };
    };
    const ask = (probe: IsolationProbe): Promise<readonly object[]> =>
      raceDeadline({ clock, timeoutMs: PROBE_TIMEOUT_MS }, () => probe.findGaps()).then(
        (gaps) => gaps.map(({ code, detail }) => ({ Code: code, Detail: detail })),
        (error: unknown) => [{ Code: 'UNKNOWN', Detail: errorMessage(error) }],
      );
    // Probes start programs, so callers share a run.
    let probing: Promise<readonly (readonly object[])[]> | undefined;
    const findGaps = async (): Promise<readonly object[]> =>
      (await (probing ??= Promise.all(probes.map(ask)).finally(() => (probing = undefined)))).flat();
    this.routes = [
      defineRoute({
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
        handle: async ({ parameters }) => {
          const [results, spaces] = await Promise.all([
            Promise.all(checks.filter(({ role }) => roles[role]).map(run)),
            // A failing disk must not hide the checks, nor may one that hangs.
            raceDeadline({ clock, timeoutMs: DISKS_TIMEOUT_MS }, (signal) =>
              disks.run([], () => readDataDiskSpace(config), signal),
            ).catch(() => []),
          ]);
          return json({
            Checks: results,
            Disks: spaces.map(({ path, sizeBytes, availableBytes, inodes, freeInodes }) => ({
              Path: path,
              SizeBytes: sizeBytes,
              AvailableBytes: availableBytes,
              Inodes: inodes,
              FreeInodes: freeInodes,
            })),
            ...(parameters.isolation && { IsolationGaps: await findGaps() }),
            Time: new Date(clock.now()).toISOString(),
          });
        },
      }),
    ];
  }
}
