import type { DnsSettings } from './alloc-context.js';
import type { TextReader } from '../host/text-reader.js';

/** Settings of a job; empty lists mean those of the node. */
type Wanted = DnsSettings;

const NODE_FILE = '/etc/resolv.conf';

/** Completes the resolver settings of a group with those of the node. */
export async function resolverSettings(wanted: Wanted, read: TextReader): Promise<DnsSettings> {
  const { servers, searches, options } = wanted;
  if ([servers, searches, options].every((list) => list.length > 0)) return wanted;
  const ofNode = parseResolvConf(await read(NODE_FILE).catch(() => ''));
  return {
    servers: servers.length > 0 ? servers : ofNode.servers,
    searches: searches.length > 0 ? searches : ofNode.searches,
    options: options.length > 0 ? options : ofNode.options,
  };
}

function parseResolvConf(text: string): DnsSettings {
  const lines = text.split('\n').map((line) => line.trim().split(/\s+/));
  const valuesOf = (key: string): readonly string[][] =>
    lines.filter(([first]) => first === key).map(([, ...values]) => values);
  return {
    servers: valuesOf('nameserver').flatMap(([server = '']) => server),
    // If there are several such lines, the resolver uses the last.
    searches: valuesOf('search').at(-1) ?? [],
    options: valuesOf('options').flat(),
  };
}

/** Content of `/etc/resolv.conf`. */
export const resolverText = ({ servers, searches, options }: DnsSettings): string =>
  [
    ...servers.map((server) => `nameserver ${server}`),
    ...(searches.length === 0 ? [] : [`search ${searches.join(' ')}`]),
    ...(options.length === 0 ? [] : [`options ${options.join(' ')}`]),
    '',
  ].join('\n');
