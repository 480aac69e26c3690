import { regionError } from '../../errors.js';
import type { FromParserThread, ParseAnswer, ParserThreadPort, ParseRequest } from './parser-messages.js';

interface Waiting {
  resolve(message: FromParserThread): void;
  reject(error: unknown): void;
}

/** The caller's side of a parser thread, which parses one job file at a time. */
export class ParserThread {
  readonly #port: ParserThreadPort;
  readonly #isReady: Promise<FromParserThread>;
  #waiting: Waiting | undefined;
  #hasEnded = false;

  constructor(port: ParserThreadPort) {
    this.#port = port;
    this.#isReady = this.#waitForMessage();
    port.onMessage((message) => this.#waiting?.resolve(message));
    port.onExit((reason) => this.#fail(reason));
  }

  get hasEnded(): boolean {
    return this.#hasEnded;
  }

  /** Resolves when the thread has loaded, so that loading does not count towards a file's time limit. */
  async ready(): Promise<void> {
    await this.#isReady;
  }

  /** @throws JOB_PARSE_FAILED if the thread ends before it answers */
  async parse(request: ParseRequest): Promise<ParseAnswer> {
    const next = this.#waitForMessage();
    this.#port.post(request);
    const message = await next;
    if (message.kind !== 'answer') throw new Error('the parser thread restarted');
    return message.answer;
  }

  async end(reason: string): Promise<void> {
    this.#fail(reason);
    await this.#port.end();
  }

  #waitForMessage(): Promise<FromParserThread> {
    return new Promise((resolve, reject) => {
      this.#waiting = { resolve, reject };
    });
  }

  #fail(reason: string): void {
    this.#hasEnded = true;
    this.#waiting?.reject(regionError('JOB_PARSE_FAILED', reason));
  }
}
