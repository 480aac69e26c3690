import type { CliIo } from './cli-io.js';

const KEYS = { cancel: '\u0003\u0004', erase: '\b\u007F', clear: '\u0015', enter: '\r\n' };

type Io = Pick<CliIo, 'terminal' | 'input' | 'writeError'>;

/** Asks on a terminal, where some answers must stay hidden. An answer is `undefined` if the user cancels. */
export class Questions {
  readonly #io: Io;
  #lines: AsyncGenerator<string, void> | undefined;

  constructor(io: Io) {
    this.#io = io;
  }

  async ask(question: string): Promise<string | undefined> {
    this.#io.writeError(question);
    const line = await (this.#lines ??= readLines(this.#io.input())).next();
    return line.done === true ? undefined : line.value;
  }

  async askSecret(question: string): Promise<string | undefined> {
    this.#io.terminal?.setRaw(true);
    try {
      return await this.ask(question);
    } finally {
      this.#io.terminal?.setRaw(false);
      this.#io.writeError('\n');
    }
  }

  async close(): Promise<void> {
    await this.#lines?.return();
  }
}

/** Raw mode hides the input, but leaves its editing to us. */
async function* readLines(input: AsyncIterable<Uint8Array>): AsyncGenerator<string, void> {
  const decoder = new TextDecoder();
  const typed: string[] = [];
  for await (const chunk of input) {
    for (const key of decoder.decode(chunk, { stream: true })) {
      if (KEYS.cancel.includes(key)) return;
      if (KEYS.enter.includes(key)) yield typed.splice(0).join('');
      else if (KEYS.erase.includes(key)) typed.pop();
      else if (key === KEYS.clear) typed.length = 0;
      else typed.push(key);
    }
  }
}
