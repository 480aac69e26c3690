import type { RecordLevel } from '@steppe/runtime';
import { stripVTControlCharacters } from 'node:util';

/** The names that pino, winston, syslog and cloud services use. */
const NAMES: Readonly<Record<RecordLevel, readonly string[]>> = {
  error: ['error', 'err', 'fatal', 'panic', 'severe', 'crit', 'critical', 'alert', 'emerg', 'emergency'],
  warn: ['warn', 'warning'],
  info: ['info', 'information', 'informational', 'notice'],
  debug: ['debug', 'verbose', 'http'],
  trace: ['trace', 'silly'],
};
const LEVELS = new Map(
  Object.entries(NAMES).flatMap(([level, names]) => names.map((name) => [name, level as RecordLevel] as const)),
);

/** The level that another logger means by a name, in any case, with or without colors and padding. */
export function levelNamed(name: unknown): RecordLevel | undefined {
  if (typeof name !== 'string') return undefined;
  return LEVELS.get(name) ?? LEVELS.get(stripVTControlCharacters(name).trim().toLowerCase());
}
