import { appError } from '../errors.js';
import type { Report } from '../events.js';
import type { Values } from '../record/stored-values.js';
import { TERMS } from '../terms.js';
import { portIgnored } from './release-notices.js';

const ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r', '"': '"', '\\': '\\' };

/**
 * Parses a `.env` file. `util.parseEnv` and dotenv skip malformed lines and cut passwords at `#` without a word, and the
 * format of templates has no values of several lines.
 * @throws an `Error` with the line, and without its content
 */
export function parseDotenv(text: string): Map<string, string> {
  const values = new Map<string, string>();
  const lines = text.split(/\r\n?|\n/);
  for (let n = 0; n < lines.length; n += 1) {
    const line = (lines[n] ?? '').trimStart();
    if (isBlank(line)) continue;
    const place = `line ${n + 1}`;
    const [start, name] = /^(?:export\s+)?([A-Za-z_][\w.-]*)\s*=/.exec(line) ?? [];
    if (start === undefined || name === undefined)
      throw appError('APP_PROJECT_INVALID', `${place}: expected NAME=value`);
    const rest = line.slice(start.length);
    if (!/^\s*["'`]/.test(rest)) {
      values.set(name, (rest.split(/\s#/)[0] ?? '').trim());
      continue;
    }
    const source = [rest.trimStart(), ...lines.slice(n + 1)].join('\n');
    const [quoted] = /^(?:"(?:[^"\\]|\\[^])*"|'[^']*'|`[^`]*`)/.exec(source) ?? [];
    if (quoted === undefined)
      throw appError('APP_PROJECT_INVALID', `${place}: the value of ${name} has no closing quote`);
    if (!isBlank(source.slice(quoted.length).split('\n', 1).join('')))
      throw appError('APP_PROJECT_INVALID', `${place}: the value of ${name} has text after its closing quote`);
    const value = quoted.slice(1, -1);
    values.set(name, quoted.startsWith('"') ? value.replace(/\\./g, (pair) => ESCAPES[pair.charAt(1)] ?? pair) : value);
    n += quoted.split('\n').length - 1;
  }
  return values;
}

const isBlank = (line: string): boolean => /^\s*(?:#|$)/.test(line);

/** Parses a file of values. `PORT` is dropped with a warning, because the deployment sets it. */
export function parseValuesFile(text: string, report: Report): Values {
  const values = parseDotenv(text);
  if (values.delete('PORT')) report({ type: 'warning', message: portIgnored(TERMS.command) });
  return values;
}
