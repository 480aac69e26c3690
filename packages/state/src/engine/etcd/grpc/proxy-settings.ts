import { BlockList, isIP } from 'node:net';

/** Environment variables that name proxies, read as Go programs do; upper case takes precedence. */
export type ProxyEnvironment = Readonly<Record<string, string | undefined>>;

/**
 * Returns the proxy for a connection to `host`, by the rules of etcd's own client: `https_proxy` also applies to
 * unencrypted connections, and `http_proxy` is ignored. Loopback addresses and the hosts in `no_proxy` bypass the
 * proxy.
 * @throws RangeError for a proxy that is not an `http` URL
 */
export function proxyFor(host: string, port: number, environment: ProxyEnvironment): URL | undefined {
  const read = (name: string): string => environment[name.toUpperCase()] || environment[name] || '';
  const proxy = read('https_proxy');
  if (proxy === '' || isThisMachine(host) || isExcepted(host.toLowerCase(), port, read('no_proxy'))) return undefined;
  const text = /^[a-z][a-z\d+.-]*:\/\//i.test(proxy) ? proxy : `http://${proxy}`;
  if (!URL.canParse(text) || new URL(text).protocol !== 'http:') {
    throw new RangeError('https_proxy must be the URL of an http proxy');
  }
  return new URL(text);
}

const LOOPBACK = new BlockList();
LOOPBACK.addSubnet('127.0.0.0', 8, 'ipv4');
LOOPBACK.addAddress('::1', 'ipv6');

const isThisMachine = (host: string): boolean => host === 'localhost' || isIn(LOOPBACK, host);

function isIn(list: BlockList, host: string): boolean {
  const version = isIP(host);
  return version !== 0 && list.check(host, version === 4 ? 'ipv4' : 'ipv6');
}

/** Entries are `*`, addresses, ranges such as `10.0.0.0/8`, and domain names, which include their subdomains. */
function isExcepted(host: string, port: number, exceptions: string): boolean {
  return exceptions.split(',').some((text) => {
    const entry = text.trim().toLowerCase();
    if (entry === '*') return true;
    const [range, bits] = entry.split('/');
    const version = isIP(range ?? '');
    if (bits !== undefined) {
      if (version === 0 || !/^\d{1,3}$/.test(bits) || Number(bits) > (version === 4 ? 32 : 128)) return false;
      const list = new BlockList();
      list.addSubnet(range ?? '', Number(bits), version === 4 ? 'ipv4' : 'ipv6');
      return isIn(list, host);
    }
    const [, name = entry, onlyPort] = /^\[?(.+?)\]?:(\d+)$/.exec(isIP(entry) === 0 ? entry : '') ?? [];
    if (name === '' || (onlyPort !== undefined && Number(onlyPort) !== port)) return false;
    if (isIP(name) !== 0 || isIP(host) !== 0) return name === host;
    const domain = name.replace(/^\*?\./, '');
    return host.endsWith(`.${domain}`) || (host === domain && domain === name);
  });
}
