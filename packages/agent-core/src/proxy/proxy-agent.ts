import { chooseProxy, proxyTls } from '@steppe/runtime/http/internal';
import { HttpProxyAgent } from 'http-proxy-agent';
import { HttpsProxyAgent } from 'https-proxy-agent';
import type { Agent } from 'node:http';

/** An agent for one request that follows `HTTPS_PROXY`, `HTTP_PROXY` and `NO_PROXY`; `undefined` for a direct connection. */
export function proxyAgent(url: URL, signal: AbortSignal): Agent | undefined {
  const proxy = chooseProxy(url, process.env);
  if (proxy === undefined) return undefined;
  const ProxyAgent = url.protocol === 'https:' ? HttpsProxyAgent : HttpProxyAgent;
  return new ProxyAgent(proxy, { ...proxyTls(proxy), signal });
}
