import type { AgentConfig } from '@steppe/config';
import { statsdTargets } from '@steppe/config/internal';
import { Clock, MetricSink, provide } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import type { StatsdSink } from '../statsd/statsd-sink.js';

/** Contributes a sink for each address in `telemetry`. Their code loads with the first push. */
export const createStatsdModule = (config: AgentConfig): ContainerModule =>
  new ContainerModule(({ bind }) => {
    for (const target of statsdTargets(config)) {
      provide(bind(MetricSink), { clock: Clock }, (deps): MetricSink => {
        let sink: StatsdSink | undefined;
        return {
          name: `telemetry.${target.key}`,
          write: async (points, options) => {
            sink ??= new (await import('../statsd/statsd-sink.js')).StatsdSink(
              target,
              config.telemetry.datadogTags,
              deps,
            );
            await sink.write(points, options);
          },
          close: () => sink?.close(),
        };
      });
    }
  });
