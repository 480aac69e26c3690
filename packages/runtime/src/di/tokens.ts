import type * as core from '../index.js';
import { token } from './token.js';

export type Clock = core.Clock;
export const Clock = token<core.Clock>('@steppe/runtime/Clock');

export type Random = core.Random;
export const Random = token<core.Random>('@steppe/runtime/Random');

/** The agent's root logger. Use `logger.named('…')` for a component's own name. */
export type Logger = core.Logger;
export const Logger = token<core.Logger>('@steppe/runtime/Logger');

export type Metrics = core.Metrics;
export const Metrics = token<core.Metrics>('@steppe/runtime/Metrics');

/** Reads the recorded metrics. The same object as `Metrics` unless replaced. */
export type MetricsReader = core.MetricsReader;
export const MetricsReader = token<core.MetricsReader>('@steppe/runtime/MetricsReader');

/** The built-in registry behind `Metrics` and `MetricsReader`. */
export const DefaultMetrics = token<core.MetricsRegistry>('@steppe/runtime/DefaultMetrics');

/** Contribution point: gauges that are measured when metrics are read. */
export type MetricSource = core.MetricSource;
export const MetricSource = token<core.MetricSource>('@steppe/runtime/MetricSource');

/** Contribution point: destinations to which metrics are pushed. */
export type MetricSink = core.MetricSink;
export const MetricSink = token<core.MetricSink>('@steppe/runtime/MetricSink');

/** Contribution point: components that the agent starts and stops. */
export type Startable = core.Startable;
export const Startable = token<core.Startable>('@steppe/runtime/Startable');
