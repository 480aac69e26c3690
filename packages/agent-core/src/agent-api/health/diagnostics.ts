import type { IsolationProbe } from '@steppe/client/internal';
import type { AgentConfig } from '@steppe/config';
import { readDataDiskSpace } from '@steppe/config/internal';
import type { Clock } from '@steppe/runtime';
import { FairSemaphore, raceDeadline } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { HEALTHY, type HealthCheck } from '../../health/health-check.js';
import { HealthMonitor } from '../../health/health-monitor.js';

const DISKS_TIMEOUT_MS = 2_000;
const PROBE_TIMEOUT_MS = 30_000;

interface DiagnosticsDeps {
  readonly config: AgentConfig;
  readonly checks: readonly HealthCheck[];
  readonly probes: readonly IsolationProbe[];
  readonly clock: Clock;
}

/** Collects what `steppe doctor` asks an agent, in the form of the API. */
export class Diagnostics {
  readonly #deps: DiagnosticsDeps;
  readonly #diskReads = new FairSemaphore([1]);
  #probing: Promise<readonly (readonly object[])[]> | undefined;

  constructor(deps: DiagnosticsDeps) {
    this.#deps = deps;
  }

  async read({ isolation }: { readonly isolation: boolean }): Promise<object> {
    const [Checks, Disks] = await Promise.all([this.#runChecks(), this.#readDisks()]);
    const gaps = isolation && { IsolationGaps: await this.#findGaps() };
    return { Checks, Disks, ...gaps, Time: new Date(this.#deps.clock.now()).toISOString() };
  }

  #runChecks(): Promise<readonly object[]> {
    const { config, checks, clock } = this.#deps;
    const roles = { server: config.server.enabled, client: config.client.enabled };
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
    return Promise.all(checks.filter(({ role }) => roles[role]).map(run));
  }

  /** A disk that fails or hangs is left out, so that it cannot hide the checks. */
  async #readDisks(): Promise<readonly object[]> {
    const { config, clock } = this.#deps;
    const spaces = await raceDeadline({ clock, timeoutMs: DISKS_TIMEOUT_MS }, (signal) =>
      this.#diskReads.run([], () => readDataDiskSpace(config), signal),
    ).catch(() => []);
    return spaces.map(({ path, sizeBytes, availableBytes, inodes, freeInodes }) => ({
      Path: path,
      SizeBytes: sizeBytes,
      AvailableBytes: availableBytes,
      Inodes: inodes,
      FreeInodes: freeInodes,
    }));
  }

  /** Probes start programs, so concurrent callers share one run. */
  async #findGaps(): Promise<readonly object[]> {
    const { probes, clock } = this.#deps;
    const ask = (probe: IsolationProbe): Promise<readonly object[]> =>
      raceDeadline({ clock, timeoutMs: PROBE_TIMEOUT_MS }, () => probe.findGaps()).then(
        (gaps) => gaps.map(({ code, detail }) => ({ Code: code, Detail: detail })),
        (error: unknown) => [{ Code: 'UNKNOWN', Detail: errorMessage(error) }],
      );
    this.#probing ??= Promise.all(probes.map(ask)).finally(() => (this.#probing = undefined));
    return (await this.#probing).flat();
  }
}
