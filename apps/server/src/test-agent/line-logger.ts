import type { LogFields, Logger } from '@steppe/runtime';
import { inspect } from 'node:util';

/** A logger that works before an agent exists, as extensions need one to. */
export function lineLogger(name: string, write: (line: string) => void, bound: LogFields = {}): Logger {
  const at =
    (level: string) =>
    (message: string, fields?: LogFields): void => {
      const pairs = Object.entries({ ...bound, ...fields }).map(([key, value]) => ` ${key}=${inspect(value)}`);
      write(`[${level}] ${name}: ${message}${pairs.join('')}\n`);
    };
  return {
    name,
    trace: at('TRACE'),
    debug: at('DEBUG'),
    info: at('INFO'),
    warn: at('WARN'),
    error: at('ERROR'),
    isEnabled: () => true,
    named: (child) => lineLogger(`${name}.${child}`, write, bound),
    with: (fields) => lineLogger(name, write, { ...bound, ...fields }),
  };
}
