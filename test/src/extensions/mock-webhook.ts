import { eventually } from '@steppe/testing';
import { once } from 'node:events';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';

/** The receiver of the example `deployment-webhook`. */
export class MockWebhook {
  /** Whether it answers 503. */
  isDown = false;
  readonly refused: string[] = [];
  readonly accepted: string[] = [];
  readonly #server = createServer((request, response) => {
    this.#answer(request, response).catch(() => response.destroy());
  });

  /** @returns its URL */
  async start(): Promise<string> {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening');
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}/`;
  }

  stop(): void {
    this.#server.close();
    this.#server.closeAllConnections();
  }

  /** Waits for a request about a job. */
  async waitFor(outcome: 'refused' | 'accepted', jobId: string): Promise<void> {
    await eventually(async () => {
      const isThere = this[outcome].some((body) => body.includes(`Deployment of default/${jobId}: `));
      if (!isThere) throw new Error(`the webhook has not ${outcome} a request about ${jobId}`);
    });
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const body = await text(request);
    (this.isDown ? this.refused : this.accepted).push(body);
    response.writeHead(this.isDown ? 503 : 204).end();
  }
}
