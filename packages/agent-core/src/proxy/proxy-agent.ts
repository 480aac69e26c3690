import { proxyTls } from '@steppe/runtime/http/internal';
import { HttpProxyAgent } from 'http-proxy-agent';
import { HttpsProxyAgent } from 'https-proxy-agent';
import type { Agent } from 'node:http';
import { getProxyForUrl } from 'proxy-from-env';

/** An agent for one request that follows `HTTPS_PROXY`, `HTTP_PROXY` and `NO_PROXY`; `undefined` for a direct connection. */
export function proxyAgent(url: URL, signal: AbortSignal): Agent | undefined {
  const proxy = getProxyForUrl(url.href);
  if (proxy === '') return undefined;
  // The value may contain a password.
  if (!URL.canParse(proxy) || !/^https?:/i.test(proxy))
    throw new Error(`${url.protocol.slice(0, -1).toUpperCase()}_PROXY or ALL_PROXY must be a URL with http or https`);
  const ProxyAgent = url.protocol === 'https:' ? HttpsProxyAgent : HttpProxyAgent;
  return new ProxyAgent(proxy, { ...proxyTls(new URL(proxy)), signal });
}
