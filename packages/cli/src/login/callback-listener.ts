import { abortable } from '@steppe/runtime/internal';
import { escapeHtml, unbracketHost } from '@steppe/values/internal';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { finished } from 'node:stream/promises';
import { CALLBACK_PATH, redirectUri, type CallbackAddress } from './callback-address.js';
import type { Callback } from './callback.js';

const HEADERS = {
  'Content-Type': 'text/html; charset=utf-8',
  'Content-Security-Policy': "default-src 'none'; style-src 'unsafe-inline'; frame-ancestors 'none'",
  'Cache-Control': 'no-store',
  'Referrer-Policy': 'no-referrer',
  Connection: 'close',
};
const STYLE =
  ':root{color-scheme:light dark}body{max-width:30rem;margin:25vh auto 0;padding:1rem;font:15px/1.5 system-ui;' +
  'text-align:center;overflow-wrap:anywhere}h1{font-size:1.4rem}p{white-space:pre-line}';

export const isInUse = (error: unknown): boolean => (error as NodeJS.ErrnoException).code === 'EADDRINUSE';

/** An HTTP server for the browser's return. Any program or web page can reach it, so only the right state ends the wait. */
export class CallbackListener implements Callback {
  readonly #servers: Server[] = [];
  #address: CallbackAddress;
  #awaited: { readonly state: string; readonly resolve: (query: URLSearchParams) => void } | undefined;
  /** The response that waits for the outcome of the login. */
  #browser: ServerResponse | undefined;

  private constructor(address: CallbackAddress) {
    this.#address = address;
  }

  /** @throws system errors, such as EADDRINUSE */
  static async start(address: CallbackAddress): Promise<CallbackListener> {
    const listener = new CallbackListener(address);
    try {
      if (address.host === 'localhost') await listener.#listenOnLoopback();
      else await listener.#listen(unbracketHost(address.host));
    } catch (error) {
      await listener.close(undefined);
      throw error;
    }
    return listener;
  }

  get redirectUri(): string {
    return redirectUri(this.#address);
  }

  receive(state: string, signal: AbortSignal): Promise<URLSearchParams> {
    return abortable(new Promise((resolve) => (this.#awaited = { state, resolve })), signal);
  }

  async close(problem: string | undefined): Promise<void> {
    const browser = this.#browser;
    if (browser !== undefined && !browser.destroyed) {
      if (problem === undefined) show(browser, 200, 'You are logged in', 'Close this tab and return to the terminal.');
      else show(browser, 400, 'The login failed', problem);
      await finished(browser).catch(() => undefined);
    }
    for (const server of this.#servers) server.close().closeAllConnections();
  }

  /** A browser may try either address of `localhost`, and another program must not get the code at one of them. */
  async #listenOnLoopback(): Promise<void> {
    await this.#listen('127.0.0.1');
    await this.#listen('::1').catch((error: unknown) => {
      // Other errors mean that the machine has no IPv6.
      if (isInUse(error)) throw error;
    });
  }

  async #listen(host: string): Promise<void> {
    const server = createServer((request, response) => this.#handle(request, response));
    await once(server.listen(this.#address.port, host), 'listening');
    this.#servers.push(server);
    // For port 0, the system has chosen one.
    const bound = server.address();
    if (bound !== null && typeof bound === 'object') this.#address = { ...this.#address, port: bound.port };
  }

  #handle({ method, url = '' }: IncomingMessage, response: ServerResponse): void {
    if (method !== 'GET' || !url.startsWith(`${CALLBACK_PATH}?`))
      return show(response, 404, 'Not found', 'This address only completes steppe login.');
    const query = new URLSearchParams(url.slice(CALLBACK_PATH.length));
    if (query.get('state') !== this.#awaited?.state)
      return show(response, 400, 'This is another login', 'Open the address that steppe login has printed last.');
    this.#browser = response;
    this.#awaited.resolve(query);
    this.#awaited = undefined;
  }
}

function show(response: ServerResponse, status: number, title: string, text: string): void {
  const head = `<meta name="viewport" content="width=device-width"><title>${title}</title><style>${STYLE}</style>`;
  response
    .writeHead(status, HEADERS)
    .end(`<!doctype html><html lang="en">${head}<h1>${title}</h1><p>${escapeHtml(text)}</p></html>`);
}
