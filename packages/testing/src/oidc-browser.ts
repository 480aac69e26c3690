import { once } from 'node:events';
import http, { type IncomingMessage } from 'node:http';
import https from 'node:https';
import { text } from 'node:stream/consumers';

/** Where a provider sends the browser after a login. */
export interface OidcCallback {
  /** The redirect URI with the provider's parameters. */
  readonly url: string;
  /** These parameters as fields for `/v1/acl/oidc/complete-auth`. */
  readonly fields: { readonly State: string; readonly Code: string; readonly Iss: string };
}

const MAX_REQUESTS = 10;

/** Follows redirects with a new cookie jar and fills in the login page, until a redirect leaves the provider. */
export async function followAuthUrl(
  authUrl: string,
  { account, ca }: { readonly account: string; readonly ca: string | undefined },
): Promise<OidcCallback> {
  const cookies = new Map<string, string>();
  let url = new URL(authUrl);
  let form: string | undefined;
  const { origin, protocol } = url;
  for (let count = 0; count < MAX_REQUESTS; count += 1) {
    const request = (protocol === 'https:' ? https : http).request(url, {
      method: form === undefined ? 'GET' : 'POST',
      headers: { cookie: [...cookies.values()].join('; ') },
      agent: false,
      ca,
    });
    const [response] = (await once(request.end(form), 'response')) as [IncomingMessage];
    const { statusCode = 0, headers } = response;
    const body = await text(response);
    if (statusCode >= 400) throw new Error(`the provider responded to ${url.pathname} with ${statusCode}: ${body}`);
    for (const line of headers['set-cookie'] ?? []) cookies.set(line.replace(/=.*/, ''), line.replace(/;.*/, ''));
    form = headers.location === undefined ? new URLSearchParams({ account }).toString() : undefined;
    url = new URL(headers.location ?? url, url);
    if (url.origin !== origin) return callbackOf(url);
  }
  throw new Error(`the login did not end after ${MAX_REQUESTS} requests`);
}

function callbackOf({ href, searchParams }: URL): OidcCallback {
  const field = (name: string): string => searchParams.get(name) ?? '';
  return { url: href, fields: { State: field('state'), Code: field('code'), Iss: field('iss') } };
}
