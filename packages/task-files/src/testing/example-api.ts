import type { TaskApi, TaskApiReply } from '@steppe/client';

interface Entry {
  readonly body: unknown;
  readonly index: number;
}

/** An in-memory API with blocking queries. */
export class ExampleApi implements Pick<TaskApi, 'get' | 'onDidRestore'> {
  readonly onDidRestore = () => (): void => undefined;
  readonly requests: string[] = [];
  readonly tokens = new Set<string | undefined>();
  /** Why every request fails; `undefined` while the servers answer. */
  problem: string | undefined;
  readonly #entries = new Map<string, Entry>();
  readonly #waiting = new Set<() => void>();
  #index = 10;

  async get(url: string, { signal, token }: Parameters<TaskApi['get']>[1]): Promise<TaskApiReply> {
    this.requests.push(url);
    this.tokens.add(token);
    const { pathname, searchParams } = new URL(url, 'http://example');
    const seen = Number(searchParams.get('index') ?? 0);
    for (;;) {
      signal.throwIfAborted();
      if (this.problem !== undefined) throw new Error(this.problem);
      const { body, index } = this.#entries.get(pathname) ?? { body: undefined, index: 1 };
      if (index > seen) return { status: body === undefined ? 404 : 200, index, body: JSON.stringify(body) ?? '' };
      await new Promise<void>((resolve) => {
        this.#waiting.add(resolve);
        signal.addEventListener('abort', () => resolve(), { once: true });
      });
    }
  }

  /** Changes what a path answers. @param body - `undefined`: there is no such object any more */
  set(path: string, body: unknown): void {
    this.#index += 1;
    this.#entries.set(path, { body, index: this.#index });
    this.wake();
  }

  setVariable(path: string, items: Readonly<Record<string, string>>): void {
    this.set(`/v1/var/${path}`, { Namespace: 'default', Path: path, CreateIndex: 1, ModifyIndex: 1, Items: items });
  }

  /** Servers stop answering, and drop the requests that are waiting. */
  fail(reason: string): void {
    this.problem = reason;
    this.wake();
  }

  wake(): void {
    const waiting = [...this.#waiting];
    this.#waiting.clear();
    for (const resolve of waiting) resolve();
  }
}
