import { eventually, MockServer } from '@steppe/testing';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { text } from 'node:stream/consumers';

/** The receiver of the example `deployment-webhook`. */
export class MockWebhook {
  /** Whether it answers 503. */
  isDown = false;
  readonly refused: string[] = [];
  readonly accepted: string[] = [];

  /** @returns its URL */
  async start(): Promise<string> {
    const server = await MockServer.start((request, response) => {
      this.#answer(request, response).catch(() => response.destroy());
    });
    return `${server.url}/`;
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
