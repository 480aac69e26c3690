import type { CliIo } from '../shared/cli-io.js';

/** Terminal colour codes by level. */
const COLOURS: Readonly<Record<string, string>> = {
  TRACE: '\u001b[90m',
  DEBUG: '\u001b[36m',
  INFO: '\u001b[32m',
  WARN: '\u001b[33m',
  ERROR: '\u001b[31m',
};
const RESET = '\u001b[0m';
/** Matches the level of a log line, after the time and the optional origin. */
const LEVEL = /^((?:\[[^\]\n\r\u2028\u2029]*\] )?\d{4}-\S+ )\[(TRACE|DEBUG|INFO|WARN|ERROR)\]/gm;

interface ColourFlags {
  readonly 'no-color'?: boolean | undefined;
  readonly 'force-color'?: boolean | undefined;
}

/** Whether to use colours: decided by the flags, then by `NOMAD_CLI_…` and `NO_COLOR`, then by whether output is a terminal. */
export function wantsColour(
  flags: ColourFlags,
  { environment, isTerminal }: Pick<CliIo, 'environment' | 'isTerminal'>,
) {
  const isSet = (name: string): boolean => (environment[name] ?? '') !== '';
  if (flags['no-color'] === true) return false;
  if (flags['force-color'] === true) return true;
  if (isSet('NOMAD_CLI_NO_COLOR') || isSet('NO_COLOR')) return false;
  return isSet('NOMAD_CLI_FORCE_COLOR') || isTerminal;
}

/** Colours the levels of log lines and leaves all other bytes unchanged. A level that is split across chunks stays plain. */
export function withLevelColours(lines: Uint8Array): Uint8Array {
  // Decodes one character per byte, so that a character that is split across chunks is preserved.
  const text = Buffer.from(lines.buffer, lines.byteOffset, lines.byteLength).toString('latin1');
  return Buffer.from(
    text.replace(LEVEL, (_, before: string, level: string) => `${before}${COLOURS[level]}[${level}]${RESET}`),
    'latin1',
  );
}
