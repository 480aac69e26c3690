import { abortable } from '@steppe/runtime/internal';
import type { CliIo } from '../shared/cli-io.js';
import { Prompter } from '../shared/prompter.js';
import type { CallbackAddress } from './callback-address.js';
import { redirectUri } from './callback-address.js';
import type { Callback } from './callback.js';

/** Asks for the address at which a browser on another machine has ended, because it cannot reach a listener here. */
export class PastedCallback implements Callback {
  readonly redirectUri: string;
  readonly #io: CliIo;
  readonly #prompter: Prompter;

  constructor(address: CallbackAddress, io: CliIo) {
    this.redirectUri = redirectUri(address);
    this.#io = io;
    this.#prompter = new Prompter(io);
  }

  async receive(state: string, signal: AbortSignal): Promise<URLSearchParams> {
    this.#io.writeError(`The browser then fails to load ${this.redirectUri}. Paste its whole address here:\n`);
    for (;;) {
      const line = await abortable(this.#prompter.next(), signal);
      if (line === undefined) throw new Error('the input ended without the address of this login');
      const query = URL.canParse(line) ? new URL(line).searchParams : undefined;
      if (query?.get('state') === state) return query;
      this.#io.writeError(`That is not the address of this login, which begins with ${this.redirectUri}? Try again:\n`);
    }
  }

  close(): Promise<void> {
    this.#prompter.close();
    return Promise.resolve();
  }
}
