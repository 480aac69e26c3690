import { proxyTls } from '#http-request';
import type { Agent } from 'node:http';

/** Environment variables. */
export type Environment = Readonly<Record<string, string | undefined>>;

/** The kinds of proxy for which {@link createProxyAgent} has an agent. */
export const PROXY_SCHEMES: readonly string[] = ['http', 'https', 'socks5', 'socks5h'];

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
