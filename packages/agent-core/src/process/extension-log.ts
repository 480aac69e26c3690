import { ForwardingLogger } from '@steppe/extension/internal';
import type { Logger } from '@steppe/runtime';

const MAX_WAITING = 1_000;

/** The logger of an extension. It keeps the records until the agent's log is open. */
export class ExtensionLog {
  readonly logger: Logger;
  readonly #waiting: ((root: Logger) => void)[] = [];
  #root: Logger | undefined;

  constructor(name: string) {
    this.logger = new ForwardingLogger(
      {
        isEnabled: (level) => this.#root?.isEnabled(level) ?? true,
        write: (names, level, message, fields) => {
          const write = (root: Logger): void => root.named(names.join('.'))[level](message, fields);
          if (this.#root !== undefined) write(this.#root);
          else if (this.#waiting.length < MAX_WAITING) this.#waiting.push(write);
        },
      },
      ['extension', name],
    );
  }

  connect(root: Logger): void {
    this.#root = root;
    for (const write of this.#waiting.splice(0)) write(root);
  }
}
