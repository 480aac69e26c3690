import { proxyTls } from '#http-request';
import type { Agent } from 'node:http';
import { BlockList, isIP } from 'node:net';

/** Environment variables. */
export type Environment = Readonly<Record<string, string | undefined>>;

const DEFAULT_PORTS: Readonly<Record<string, string>> = { 'http:': '80', 'https:': '443' };
const LOOPBACK = new BlockList();
LOOPBACK.addSubnet('127.0.0.0', 8, 'ipv4');
LOOPBACK.addAddress('::1', 'ipv6');

/**
 * Selects the proxy for an address from the environment, as Go programs do: `HTTP_PROXY`, `HTTPS_PROXY` and `NO_PROXY`, or their
 * lower-case names. Loopback addresses never use a proxy.
 * @throws an `Error` naming the variable if it is not a valid proxy address
 */
export function proxyOf(url: URL, environment: Environment): URL | undefined {
  const name = url.protocol === 'https:' ? 'HTTPS_PROXY' : 'HTTP_PROXY';
  const text = variable(environment, name);
  const host = url.hostname.replace(/^\[|\]$/g, '');
  const port = url.port === '' ? (DEFAULT_PORTS[url.protocol] ?? '') : url.port;
  if (text === '' || host === 'localhost' || isIn(LOOPBACK, host)) return undefined;
  const isExcepted = variable(environment, 'NO_PROXY')
    .split(',')
    .some((entry) => matches(entry.trim().toLowerCase(), host, port));
  return isExcepted ? undefined : proxyAddress(name, text);
}

/** HTTP agent that connects through a proxy. Loaded on demand, because few users have one. */
export async function createProxyAgent(proxy: URL, { isSecure }: { readonly isSecure: boolean }): Promise<Agent> {
  if (proxy.protocol.startsWith('socks')) {
    // The proxy resolves host names, with both SOCKS schemes.
    const { SocksProxyAgent } = await import('#socks-proxy-agent');
    return new SocksProxyAgent(proxy.href.replace(/^socks5:/, 'socks5h:'));
  }
  return isSecure
    ? new (await import('#https-proxy-agent')).HttpsProxyAgent(proxy, proxyTls(proxy))
    : new (await import('#http-proxy-agent')).HttpProxyAgent(proxy, proxyTls(proxy));
}

const variable = (environment: Environment, name: string): string =>
  [environment[name], environment[name.toLowerCase()]].find((value) => value !== undefined && value !== '') ?? '';

function proxyAddress(name: string, text: string): URL {
  const withScheme = /^(https?|socks5h?):\/\//i.test(text) ? text : `http://${text}`;
  if (URL.canParse(withScheme)) return new URL(withScheme);
  // Does not print the value, which may contain a password.
  throw new Error(`${name} is not a proxy address such as http://proxy.example:3128`);
}

const isIn = (list: BlockList, host: string): boolean =>
  isIP(host) !== 0 && list.check(host, isIP(host) === 6 ? 'ipv6' : 'ipv4');

/** Whether a `NO_PROXY` entry covers a host: `*`, an address, a network, or a domain. Addresses and domains may have a port. */
function matches(entry: string, host: string, port: string): boolean {
  if (entry === '' || entry === '*') return entry === '*';
  const [, network = '', bits = ''] = /^([0-9a-f.:]+)\/(\d+)$/.exec(entry) ?? [];
  if (network !== '') return isInNetwork(host, network, Number(bits));
  const [, bracketed, plain = entry, wantedPort = port] = /^(?:\[([^\]]+)\]|([^:]+))(?::(\d+))?$/.exec(entry) ?? [];
  const wanted = bracketed ?? plain;
  if (wantedPort !== port) return false;
  if (isIP(wanted) !== 0) return isInNetwork(host, wanted, isIP(wanted) === 6 ? 128 : 32);
  // `example.com` covers the domain and its subdomains, `.example.com` and `*.example.com` only the subdomains.
  const domain = wanted.replace(/^\*\./, '.');
  return domain.startsWith('.') ? host.endsWith(domain) : host === domain || host.endsWith(`.${domain}`);
}

function isInNetwork(host: string, network: string, bits: number): boolean {
  const family = isIP(network);
  if (family === 0 || bits > (family === 6 ? 128 : 32)) return false;
  const list = new BlockList();
  list.addSubnet(network, bits, family === 6 ? 'ipv6' : 'ipv4');
  return isIn(list, host);
}
