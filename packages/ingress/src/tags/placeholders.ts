// Nodes interpolate the variables in tags, so servers check a job's tags with placeholders where the variables are.
import { checkOf } from './options.js';

const VARIABLE = /\$\{[^${}]*\}/g;

/** Stands for a variable. It is valid as a name, a number and a flag, and no instance has it as its port. */
export const PLACEHOLDER = '1';

/**
 * Replaces the variables of a tag so that they cause no warning, because their real values may well be valid.
 * @returns the tag, or nothing if the placeholder is not a valid value of its option
 */
export function withPlaceholders(tag: string): readonly string[] {
  const filled = tag.replaceAll(VARIABLE, PLACEHOLDER);
  const hasVariableInValue = tag.includes('${', tag.indexOf('='));
  if (!hasVariableInValue) return [filled];
  const [key = ''] = filled.split('=', 1);
  const value = filled.slice(key.length + 1).trim();
  const option = optionOf(key);
  if (option.endsWith('routers.rule')) {
    const hostMatcher = option.startsWith('tcp') ? 'HostSNI' : 'Host';
    return [value === PLACEHOLDER ? `${key}=${hostMatcher}(\`${PLACEHOLDER}\`)` : withValidArguments(filled)];
  }
  if (option.endsWith('auth.users')) return [`${key}=user:hash`];
  return checkOf(option)?.(value) === undefined ? [filled] : [];
}

/** Turns a key such as `traefik.http.routers.web.rule` into `http.routers.rule`. */
const optionOf = (key: string): string => key.trim().toLowerCase().split('.').slice(1).toSpliced(2, 1).join('.');

/** A path must begin with a slash, so a slash stands for a whole argument of any matcher except those for hosts. */
const withValidArguments = (rule: string): string =>
  rule.replaceAll(`(\`${PLACEHOLDER}\`)`, '(`/`)').replaceAll(/(host(?:sni)?)\(`\/`/gi, `$1(\`${PLACEHOLDER}\``);
