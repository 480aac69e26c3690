import type { Logger, RecordLevel } from '@steppe/runtime';
import { formatWithOptions } from 'node:util';

/** The default depth of 2 would cut off nested fields and chains of causes. */
export const INSPECT_OPTIONS = { colors: false, depth: 8 } as const;

/** The logging methods of a console. */
export type HubConsole = Readonly<
  Record<'trace' | 'debug' | 'log' | 'info' | 'warn' | 'error', (...values: readonly unknown[]) => void>
>;

/**
 * Creates a console whose output goes to the agent's log, for code that only knows `console`. Each call becomes one record
 * with the text a console would print, without colors. Unlike the original, `trace` prints no stack.
 */
export function hubConsole(logger: Logger): HubConsole {
  const at =
    (level: RecordLevel) =>
    (...values: readonly unknown[]): void => {
      // Formatting is the expensive part.
      if (logger.isEnabled(level)) logger[level](formatWithOptions(INSPECT_OPTIONS, ...values), {});
    };
  return {
    trace: at('trace'),
    debug: at('debug'),
    log: at('info'),
    info: at('info'),
    warn: at('warn'),
    error: at('error'),
  };
}
