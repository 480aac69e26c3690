import { FILTERS, SOURCES } from './address-filters.js';
import type { Interfaces } from './interfaces.js';

/** A name, or a string in double quotes or backquotes. */
const WORD = /\s*(?:"((?:[^"\\]|\\.)*)"|`([^`]*)`|([^\s"`]+))/y;

/**
 * Finds addresses of the machine with a go-sockaddr template, without its braces: `GetPrivateIP`,
 * `GetInterfaceIP "eth0"`, `GetAllInterfaces | include "name" "^eth" | exclude "type" "ipv6" | attr "address"`.
 * @returns an empty string if there is no such address
 * @throws an `Error` if the template is invalid
 */
export function findAddresses(inner: string, interfaces: Interfaces): string {
  const [source = [], ...filters] = stepsOf(inner);
  let found = apply(SOURCES, interfaces(), source);
  for (const filter of filters) {
    if (typeof found === 'string') throw new Error(`a filter cannot follow an address`);
    found = apply(FILTERS, found, filter);
  }
  return typeof found === 'string' ? found : (found[0]?.address ?? '');
}

type Step = readonly string[];

/** Splits a template into pipeline stages, and each stage into words. */
function stepsOf(inner: string): readonly Step[] {
  const steps: string[][] = [[]];
  const end = inner.trimEnd().length;
  WORD.lastIndex = 0;
  while (WORD.lastIndex < end) {
    const word = WORD.exec(inner);
    if (word === null) throw new Error('unterminated string');
    const [, quoted, raw, name] = word;
    if (name === '|') steps.push([]);
    else steps.at(-1)?.push(quoted?.replace(/\\(.)/g, '$1') ?? raw ?? name ?? '');
  }
  return steps;
}

function apply(
  functions: typeof SOURCES,
  addresses: ReturnType<Interfaces>,
  [name = '', ...args]: Step,
): ReturnType<(typeof functions)[string]> {
  const run = Object.hasOwn(functions, name) ? functions[name] : undefined;
  if (run !== undefined) return run(addresses, ...args);
  throw new Error(`unknown function ${JSON.stringify(name)}; valid functions are ${Object.keys(functions).join(', ')}`);
}
