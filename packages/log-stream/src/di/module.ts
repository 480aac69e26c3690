import { Clock, Logger, many, Metrics, provide } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { JournalSource as JournalSourceImpl } from '../export/journal-source.js';
import { LogExporterImpl } from '../export/log-exporter.js';
import { LogFileSource as LogFileSourceImpl } from '../export/log-file-source.js';
import { BoundSinks as BoundSinksImpl } from '../hub/bound-sinks.js';
import { LogHubImpl } from '../hub/log-hub-impl.js';
import {
  BoundSinks,
  DefaultLogExporter,
  DefaultLogHub,
  JournalSource,
  LogExporter,
  LogFileSource,
  LogHub,
  LogHubOptions,
  LogSink,
  LogSource,
  LogSourceOptions,
  RecordSink,
} from './tokens.js';

/**
 * Binds the hub, the agent's `Logger` and the exporter; the application binds `LogHubOptions` and `LogSourceOptions`.
 */
export const logStreamModule = new ContainerModule(({ bind }) => {
  provide(
    bind(DefaultLogHub),
    { options: LogHubOptions, clock: Clock, metrics: Metrics },
    ({ options, ...deps }) => new LogHubImpl(options, deps),
  );
  bind(LogHub).toService(DefaultLogHub);
  provide(bind(Logger), { hub: LogHub }, ({ hub }) => hub.logger(''));

  provide(
    bind(BoundSinks),
    { sinks: many(LogSink), recordSinks: many(RecordSink), clock: Clock, metrics: Metrics },
    (deps) => new BoundSinksImpl(deps),
  );

  provide(bind(LogFileSource), { options: LogSourceOptions }, ({ options }) => new LogFileSourceImpl(options));
  bind(LogSource).toService(LogFileSource);
  provide(bind(JournalSource), { options: LogSourceOptions }, ({ options }) => new JournalSourceImpl(options));
  bind(LogSource).toService(JournalSource);

  provide(bind(DefaultLogExporter), { clock: Clock, sources: many(LogSource) }, (deps) => new LogExporterImpl(deps));
  bind(LogExporter).toService(DefaultLogExporter);
});
