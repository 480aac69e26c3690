import type { AgentConfig } from '@steppe/config';
import { otlpSettings } from '@steppe/config/internal';
import { TaskLogSink } from '@steppe/extension';
import { LogHub } from '@steppe/log-stream/di';
import { parseLogLevel } from '@steppe/runtime';
import { Clock, Metrics, namedLogger, provide, Random, Startable } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import type { OtlpLogs } from '../otlp/otlp-logs.js';
import { AgentIdentity } from './tokens.js';

/** Longer than a request together with the longest pause that a receiver may ask for. */
const SINK_TIMEOUT_MS = 900_000;

/** Exports logs if the `otlp` block has an endpoint. The code loads when such an agent starts. */
export const createOtlpModule = (config: AgentConfig): ContainerModule =>
  new ContainerModule(({ bind }) => {
    const settings = otlpSettings(config);
    if (settings.endpoint === '') return;
    let logs: OtlpLogs | undefined;
    provide(
      bind(Startable),
      {
        hub: LogHub,
        identity: AgentIdentity,
        clock: Clock,
        random: Random,
        logger: namedLogger('agent.otlp'),
        metrics: Metrics,
      },
      ({ hub, ...deps }): Startable => {
        const level = parseLogLevel(settings.agentLogLevel) ?? 'info';
        // Opened now, so that it has the first records.
        const queue = level === 'off' ? undefined : hub.openQueue({ level, json: true, location: false });
        return {
          name: 'otlp',
          // Starts before the deliveries of task output, and stops when most has been logged.
          phase: 'storage',
          start: async () => {
            logs = new (await import('../otlp/otlp-logs.js')).OtlpLogs(settings, { ...deps, queue });
          },
          stop: async () => {
            await logs?.stop();
            queue?.close();
          },
        };
      },
    );
    if (!settings.taskLogs) return;
    bind(TaskLogSink).toConstantValue({
      name: 'otlp',
      timeoutMs: SINK_TIMEOUT_MS,
      write: (lines, { signal }) => (logs as OtlpLogs).writeTaskLines(lines, signal),
    });
  });
