import { ContainerModule, LogSink, provide } from '@steppe/extension';

/** Sends warnings and errors to a web service. */
class WebhookSink implements LogSink {
  readonly level = 'warn';
  readonly #url: string;

  constructor(url: string) {
    this.#url = url;
  }

  /** Logging never blocks on the service. The sink receives the next line when this promise resolves. */
  async write(line: string): Promise<void> {
    const { ok, status } = await fetch(this.#url, { method: 'POST', body: line });
    if (!ok) throw new Error(`the service answered ${status}`);
  }
}

export const webhookModule = (url: string): ContainerModule =>
  new ContainerModule(({ bind }) => {
    provide(bind(LogSink), {}, () => new WebhookSink(url));
  });
