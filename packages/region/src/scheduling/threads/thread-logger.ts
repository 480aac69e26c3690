import type { LogFields, Logger, RecordLevel } from '@steppe/runtime';
import { inspect, types } from 'node:util';
import type { ThreadRecord } from './thread-messages.js';

/** Makes records for the server, whose logger filters them by level. */
export function threadLogger(send: (record: ThreadRecord) => void, name = '', shared: LogFields = {}): Logger {
  const at =
    (level: RecordLevel) =>
    (message: string, fields?: LogFields): void => {
      const entries = Object.entries({ ...shared, ...fields }).map(([key, value]) => [key, cloneable(value)] as const);
      send({ level, name, message, fields: Object.fromEntries(entries) });
    };
  return {
    name,
    trace: at('trace'),
    debug: at('debug'),
    info: at('info'),
    warn: at('warn'),
    error: at('error'),
    isEnabled: () => true,
    named: (child) => threadLogger(send, name === '' ? child : `${name}.${child}`, shared),
    with: (fields) => threadLogger(send, name, { ...shared, ...fields }),
  };
}

/** Objects become text here, because a copy would lose the class that redacts a secret. */
function cloneable(value: unknown): unknown {
  if (types.isNativeError(value)) return value.message;
  const isPlain = value === null || !['object', 'function', 'symbol'].includes(typeof value);
  return isPlain ? value : inspect(value, { breakLength: Number.POSITIVE_INFINITY });
}
