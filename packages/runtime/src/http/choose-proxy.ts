import { BlockList, isIP } from 'node:net';

type Environment = Readonly<Record<string, string | undefined>>;

const DEFAULT_PORTS: Readonly<Record<string, string>> = { 'http:': '80', 'https:': '443' };
const LOOPBACK = ['127.0.0.0/8', '::1'];

/**
 * Chooses the proxy for an address as Go programs do, from `HTTP_PROXY`, `HTTPS_PROXY` and `NO_PROXY`, or else their lower-case
 * names. Loopback never uses a proxy.
 * @param schemes - the kinds of proxy that the caller can connect through
 * @returns `undefined` for a direct connection
 * @throws an `Error` that names the variable, if its value is not the address of such a proxy
 */
export function chooseProxy(
  url: URL,
  environment: Environment,
  schemes: readonly string[] = ['http', 'https'],
): URL | undefined {
  const read = (name: string): string => environment[name] || environment[name.toLowerCase()] || '';
  const name = url.protocol === 'https:' ? 'HTTPS_PROXY' : 'HTTP_PROXY';
  const text = read(name);
  const host = url.hostname.replace(/^\[|\]$/g, '');
  const port = url.port === '' ? (DEFAULT_PORTS[url.protocol] ?? '') : url.port;
  if (text === '' || host === 'localhost') return undefined;
  const exceptions = [...LOOPBACK, ...read('NO_PROXY').toLowerCase().split(/[,\s]/)];
  if (exceptions.some((entry) => matches(entry, host, port))) return undefined;
  const address = text.includes('://') ? text : `http://${text}`;
  const proxy = URL.canParse(address) ? new URL(address) : undefined;
  if (proxy !== undefined && schemes.includes(proxy.protocol.slice(0, -1))) return proxy;
  // The message leaves out the value, which may contain a password.
  throw new Error(
    `${name} is not a proxy address such as http://proxy.example:3128; its scheme must be ${schemes.join(' or ')}`,
  );
}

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
  if (family === 0 || isIP(host) === 0 || bits > (family === 6 ? 128 : 32)) return false;
  const list = new BlockList();
  list.addSubnet(network, bits, family === 6 ? 'ipv6' : 'ipv4');
  return list.check(host, isIP(host) === 6 ? 'ipv6' : 'ipv4');
}
