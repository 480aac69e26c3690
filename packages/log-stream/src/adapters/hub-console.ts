import type { Logger, RecordLevel } from '@steppe/runtime';
import type { Redactor } from '@steppe/values/log-values/internal';
import { formatWithOptions } from 'node:util';
import { textValue } from '../format/text-value.js';
import { HubLogger } from '../hub/hub-logger.js';

/** The default depth of 2 would cut off nested fields and chains of causes. */
const INSPECT_OPTIONS = { colors: false, depth: 8 } as const;

/** The logging methods of a console. */
export type HubConsole = Readonly<
  Record<'trace' | 'debug' | 'log' | 'info' | 'warn' | 'error', (...values: readonly unknown[]) => void>
>;

/**
 * Creates a console whose output goes to the agent's log, for code that only knows `console`. Each call becomes one record
 * with the text a console would print, without colors. Unlike the original, `trace` prints no stack.
 */
export function hubConsole(logger: Logger): HubConsole {
  const redactor = HubLogger.redactorOf(logger);
  const at =
    (level: RecordLevel) =>
    (...values: readonly unknown[]): void => {
      // Formatting is the expensive part.
      if (logger.isEnabled(level)) logger[level](consoleText(values, redactor), {});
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

/** What a console would print, without credentials. Never throws, although a value's own inspection or conversion may. */
export function consoleText(values: readonly unknown[], redactor: Redactor): string {
  const inspecting = redactor.forInspection();
  const [format] = values;
  const places = typeof format === 'string' ? format.replaceAll('%%', '').match(/%[sdifjoOc]/g) : null;
  // The hub redacts the whole text, and a format such as `://%s:%s@` must keep its places.
  const shown = values.map((value, at) =>
    typeof value === 'string' ? value : (places?.[at - 1] === '%j' ? redactor : inspecting).value(value),
  );
  try {
    return formatWithOptions(INSPECT_OPTIONS, ...shown);
  } catch {
    return values.map((value) => textValue(redactor.value(value))).join(' ');
  }
}
