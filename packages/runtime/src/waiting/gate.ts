/** Applies backpressure: blocks a writer while its reader is slow, and releases it when the reader disconnects. */
export class Gate {
  #open = true;
  #closed = false;
  #waiting: (() => void) | undefined;

  /** Whether the writer may write now. */
  get isOpen(): boolean {
    return this.#open && !this.#closed;
  }

  /** Whether the reader has disconnected. */
  get isClosed(): boolean {
    return this.#closed;
  }

  /** Called when the reader is behind. */
  shut(): void {
    this.#open = false;
  }

  /** Called when the reader can accept more. */
  open(): void {
    this.#open = true;
    this.#waiting?.();
  }

  /** Called when the reader has disconnected. Cannot be undone. */
  close(): void {
    this.#closed = true;
    this.#waiting?.();
  }

  /** Resolves when the gate is open or permanently closed. Only one caller may wait at a time. */
  async passed(): Promise<void> {
    if (this.#open || this.#closed) return;
    await new Promise<void>((resolve) => (this.#waiting = resolve));
    this.#waiting = undefined;
  }
}
