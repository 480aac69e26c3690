import { ambient, Logger, many, optional, provide, Startable, token, withDefault } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { completeLogStream, createHub } from '../create-log-stream.js';
import { JournalSource as JournalSourceImpl } from '../export/journal-source.js';
import { LogExporterImpl } from '../export/log-exporter.js';
import { LogFileSource as LogFileSourceImpl } from '../export/log-file-source.js';
import { BoundSinks as BoundSinksImpl, CLOSE_MS, LOG_PART } from '../hub/bound-sinks.js';
import { EarlyRecords } from '../hub/early-records.js';
import * as tokens from './tokens.js';

/** The options of the log, with those of its hub and the container's clock and metrics. */
const Settings = token<tokens.LogStreamOptions>('@steppe/log-stream/Settings');
const Early = token<EarlyRecords>('@steppe/log-stream/EarlyRecords');

/** Binds the object of `createLogStream`, its hub, its `Logger`, the exporter, and a `Startable` for the bound sinks. */
export const logStreamModule = new ContainerModule(({ bind }) => {
  const { BoundSinks, LogHub, LogSink, LogSource, LogStream, RecordSink } = tokens;
  const { clock, metrics } = ambient;
  provide(
    bind(Settings),
    { ofLog: optional(tokens.LogStreamOptions), ofHub: optional(tokens.LogHubOptions), clock, metrics },
    ({ ofHub, ofLog = ofHub && { output: false, errorStacks: false }, ...bound }) => ({
      ...ofLog,
      ...ofHub,
      clock: ofLog?.clock ?? bound.clock,
      metrics: ofLog?.metrics ?? bound.metrics,
    }),
  );
  provide(bind(tokens.DefaultLogHub), { options: Settings }, ({ options }) => createHub(options));
  bind(LogHub).toService(tokens.DefaultLogHub);
  provide(bind(Early), { hub: LogHub }, ({ hub }) => new EarlyRecords(hub));
  provide(bind(tokens.DefaultLogStream), { hub: LogHub, options: Settings, early: Early }, ({ hub, options }) =>
    completeLogStream(hub, options),
  );
  bind(LogStream).toService(tokens.DefaultLogStream);
  provide(bind(Logger), { log: LogStream }, ({ log }) => log.logger);

  provide(
    bind(BoundSinks),
    { sinks: many(LogSink), recordSinks: many(RecordSink), early: Early, clock, metrics },
    (deps) => new BoundSinksImpl(deps),
  );
  provide(bind(Startable), { log: LogStream, sinks: BoundSinks }, ({ log, sinks }) => {
    // Not in `start`, because other parts log while they are created.
    sinks.attach(log.hub, log.logger.name === '' ? undefined : log.logger);
    return {
      name: LOG_PART,
      phase: 'log',
      stopTimeoutMs: 2 * CLOSE_MS,
      start: () => Promise.resolve(),
      // The sinks close first, so that the output and the history get their errors.
      stop: () => sinks.close().then(() => log.close()),
    };
  });

  const options = withDefault(tokens.LogSourceOptions, () => ({
    platform: process.platform,
    currentPath: () => undefined,
  }));
  provide(bind(tokens.LogFileSource), { options }, (deps) => new LogFileSourceImpl(deps.options));
  bind(LogSource).toService(tokens.LogFileSource);
  provide(bind(tokens.JournalSource), { options }, (deps) => new JournalSourceImpl(deps.options));
  bind(LogSource).toService(tokens.JournalSource);
  provide(bind(tokens.DefaultLogExporter), { clock, sources: many(LogSource) }, (deps) => new LogExporterImpl(deps));
  bind(tokens.LogExporter).toService(tokens.DefaultLogExporter);
});
