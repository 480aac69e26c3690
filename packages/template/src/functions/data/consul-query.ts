import { goQuote } from '@steppe/values';
import type { ConsulParameters } from '../../data/catalog-request.js';

const PARAMETERS: readonly string[] = ['ns', 'peer', 'partition', 'sameness-group'];
const QUERY = /^([^?@]*)(?:\?([\w=&-]+))?(?:@([\w.-]+))?$/;

interface ConsulQuery {
  readonly subject: string;
  readonly scope: { readonly datacenter: string; readonly parameters?: ConsulParameters };
  /** The named groups of the pattern. */
  readonly parts: Readonly<Record<string, string | undefined>>;
}

/**
 * Parses `subject?parameters@datacenter`.
 * @param pattern - checks the whole text; its group `query` is that part of it
 * @throws an `Error` that names the dependency
 */
export function parseConsulQuery(dependency: string, text: string, pattern: RegExp): ConsulQuery {
  const parts = pattern.exec(text)?.groups;
  const match = parts && QUERY.exec(parts['query'] ?? '');
  if (parts === undefined || !match) throw new Error(`${dependency}: invalid format: ${goQuote(text)}`);
  const [, subject = '', query = '', datacenter = ''] = match;
  const given = new URLSearchParams(query);
  const unknown = [...given.keys()].find((name) => !PARAMETERS.includes(name));
  if (unknown !== undefined) {
    const problem = `invalid query parameter key ${goQuote(unknown)} in query ${goQuote(query)}`;
    throw new Error(`${dependency}: ${problem}: supported keys: ${PARAMETERS.join(',')}`);
  }
  const used = PARAMETERS.map((name) => [name, given.get(name) ?? ''] as const).filter(([, value]) => value !== '');
  return { subject, parts, scope: { datacenter, ...(used.length > 0 && { parameters: Object.fromEntries(used) }) } };
}
