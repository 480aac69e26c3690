import { token } from '@steppe/runtime/di';
import type * as core from '../index.js';

export type LogStream = core.LogStream;
export const LogStream = token<core.LogStream>('@steppe/log-stream/LogStream');

/** The built-in log, for wrapping. */
export const DefaultLogStream = token<core.LogStream>('@steppe/log-stream/DefaultLogStream');

export type LogStreamOptions = core.LogStreamOptions;
export const LogStreamOptions = token<core.LogStreamOptions>('@steppe/log-stream/LogStreamOptions');

export type LogHub = core.LogHub;
export const LogHub = token<core.LogHub>('@steppe/log-stream/LogHub');

/** Wins over `LogStreamOptions`. Without those, the log is a bare hub: it has no output, and no stacks by default. */
export type LogHubOptions = core.LogHubOptions;
export const LogHubOptions = token<core.LogHubOptions>('@steppe/log-stream/LogHubOptions');

/** Contribution point: outputs for the agent's log lines. */
export type LogSink = core.LogSink;
export const LogSink = token<core.LogSink>('@steppe/log-stream/LogSink');

/** Contribution point: outputs for log records with their fields. */
export type RecordSink = core.RecordSink;
export const RecordSink = token<core.RecordSink>('@steppe/log-stream/RecordSink');

/** The bound sinks; the module's `Startable` attaches and closes them. */
export type BoundSinks = core.BoundSinks;
export const BoundSinks = token<core.BoundSinks>('@steppe/log-stream/BoundSinks');

export type LogExporter = core.LogExporter;
export const LogExporter = token<core.LogExporter>('@steppe/log-stream/LogExporter');

/** Contribution point: a source of past log lines. The key is its name. */
export type LogSource = core.LogSource;
export const LogSource = token<core.LogSource>('@steppe/log-stream/LogSource');

/** Options of the built-in sources. */
export type LogSourceOptions = core.LogFileSourceOptions & core.JournalSourceOptions;
export const LogSourceOptions = token<LogSourceOptions>('@steppe/log-stream/LogSourceOptions');

/** The built-in hub, for wrapping. */
export const DefaultLogHub = token<core.LogHub>('@steppe/log-stream/DefaultLogHub');

/** The built-in exporter, for wrapping. */
export const DefaultLogExporter = token<core.LogExporter>('@steppe/log-stream/DefaultLogExporter');

/** The built-in source `on_disk`. */
export const LogFileSource = token<core.LogSource>('@steppe/log-stream/LogFileSource');

/** The built-in source `service_name`. */
export const JournalSource = token<core.LogSource>('@steppe/log-stream/JournalSource');
