/** What a release makes its processes and cron tasks answer. */
interface Content {
  readonly code: number;
  readonly value: string;
}

/** An app as its user thinks of it: a stack of releases that work. */
export class AppModel {
  count = 1;
  isStopped = false;
  /** Those that have served, and from which nobody has gone back. */
  #served: Content[] = [];
  /** Waits for the start of a stopped app. */
  #waiting: Content | undefined;
  #isReverted = false;

  get current(): Content {
    return this.#waiting ?? this.#served.at(-1) ?? { code: 0, value: 'first' };
  }

  release(change: Partial<Content>): void {
    const { code, value } = { ...this.current, ...change };
    if (this.isStopped) this.#waiting = { code, value };
    else this.#served.push({ code, value });
    this.#isReverted = false;
  }

  /** The servers have reverted a release. */
  fail(): void {
    this.#isReverted = false;
  }

  get canRevert(): boolean {
    return this.#isReverted || this.#waiting !== undefined || this.#served.length > 1;
  }

  revert(): void {
    if (!this.#isReverted && this.#waiting === undefined) this.#served.pop();
    this.#waiting = undefined;
    this.#isReverted = true;
  }

  get canRevertCode(): boolean {
    return this.#isReverted || this.#served.some(({ code }) => code !== this.current.code);
  }

  /** A revert that keeps the values takes back every release of the current code. */
  revertCode(): void {
    if (this.#isReverted) return;
    const { code, value } = this.current;
    this.#served = this.#served.filter((each) => each.code !== code);
    this.#waiting = undefined;
    if (this.current.value !== value) this.release({ value });
    this.#isReverted = true;
  }

  start(): void {
    if (this.#waiting !== undefined) this.#served.push(this.#waiting);
    this.#waiting = undefined;
    this.isStopped = false;
  }
}
