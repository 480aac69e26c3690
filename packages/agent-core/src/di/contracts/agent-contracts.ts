import type { ConsoleEntry, JoinProvider } from '@steppe/extension';
import type { LogSink, LogSource, RecordSink } from '@steppe/log-stream';
import type { ProfileContribution } from '@steppe/profiling';
import { LOG_LEVELS, PHASES, type MetricSink, type MetricSource, type Startable } from '@steppe/runtime';
import { contract as is, type Contract, isObject } from '@steppe/values/internal';
import type { HealthCheck } from '../../health/health-check.js';
import type { Reloadable } from '../../reload/reloader.js';
import type { StatsSection } from '../../stats/stats-section.js';

/** The contracts of what extends any agent, by the id of the token. */
export function agentContracts(): Readonly<Record<string, Contract>> {
  const [number, text, close] = [is.optional(is.number), is.optional(is.text), is.optional(is.callable)];
  // An unknown level would silence the whole log.
  const sink = { level: is.optional(is.oneOf(...LOG_LEVELS)), write: is.callable, close };
  const bytes = is.valid('bytes', (chunk) => ArrayBuffer.isView(chunk));
  return {
    '@steppe/runtime/Startable': is.object<Startable>({
      name: is.text,
      phase: is.oneOf(...PHASES),
      stopTimeoutMs: number,
      start: is.asyncMethod(),
      stop: is.asyncMethod(),
    }),
    '@steppe/agent/HealthCheck': is.object<HealthCheck>({
      name: is.text,
      order: number,
      role: is.oneOf('server', 'client'),
      check: is.reported(is.eitherMethod(is.object({ ok: is.flag, message: is.text, code: text }))),
    }),
    '@steppe/agent/StatsSection': is.object<StatsSection>({ name: is.text, read: is.method(is.record(is.text)) }),
    '@steppe/agent/Reloadable': is.object<Reloadable>({
      name: is.text,
      usesTlsFiles: is.optional(is.flag),
      check: is.optional(is.asyncMethod()),
      reload: is.asyncMethod(),
    }),
    '@steppe/runtime/MetricSink': is.object<MetricSink>({ name: is.text, write: is.callable, close }),
    '@steppe/runtime/MetricSource': is.object<MetricSource>({ name: is.text, collect: is.callable }),
    '@steppe/log-stream/LogSink': is.object<LogSink>(sink),
    '@steppe/log-stream/RecordSink': is.object<RecordSink>({ ...sink, firstSequence: number }),
    '@steppe/log-stream/LogSource': is.object<LogSource>({
      name: is.text,
      open: is.asyncMethod(is.asyncIterable(bytes)),
    }),
    '@steppe/profiling/ProfileContribution': is.object<ProfileContribution>({
      name: is.text,
      collect: is.asyncMethod(profile()),
      capture: is.optional(is.asyncMethod(profile())),
    }),
    '@steppe/rpc/RpcContribution': rpcContribution(),
    '@steppe/rpc/ReverseRpcContribution': rpcContribution(),
    '@steppe/extension/JoinProvider': is.object<JoinProvider>({
      name: is.text,
      keys: is.optional(is.list(is.text)),
      discover: is.eitherMethod(is.list(is.text)),
    }),
    '@steppe/extension/ConsoleEntry': is.object<ConsoleEntry>({
      name: is.text,
      title: is.text,
      group: text,
      order: number,
      requires: is.depending((check) => (isObject(check) ? is.object({ check: is.text }) : text)),
      url: text,
      page: is.optional(is.object({ source: text })),
    }),
  };
}

function profile(): Contract {
  const valueType = is.object({ type: is.text, unit: is.text });
  const stacks = is.object({
    sampleTypes: is.list(valueType),
    periodType: valueType,
    period: is.number,
    timeMs: is.number,
    durationMs: is.number,
    comments: is.list(is.text),
    samples: is.list(is.object({ stack: is.list(is.object({})), values: is.list(is.number) })),
  });
  return is.depending((result) => (typeof result === 'string' ? is.text : stacks));
}

function rpcContribution(): Contract {
  const method = is.object({
    kind: is.oneOf('unary', 'stream'),
    name: is.text,
    callers: is.list(is.oneOf('server', 'client')),
  });
  const unary = is.object({ method, handle: is.asyncMethod(is.encodable) });
  const stream = is.object({ method, open: is.method(is.asyncIterable(is.encodable)) });
  const isStream = (value: unknown): boolean =>
    isObject(value) && isObject(value['method']) && value['method']['kind'] === 'stream';
  return is.object({ endpoints: is.list(is.depending((endpoint) => (isStream(endpoint) ? stream : unary))) });
}
