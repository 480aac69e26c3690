import type { Clock, MetricLabels, Metrics } from '@steppe/runtime';
import { RPC_METRICS } from '../metrics.js';
import type { Direction } from '../handshake/hello.js';

/** Why a request or reply was refused; a label of `RPC_METRICS.frameRefused`. */
export type FrameRefusal = 'too-large' | 'malformed' | 'unknown-method' | 'not-allowed' | 'too-many';

/** A call that is measured from start to end. */
export interface MeteredCall {
  /** Only the first call has an effect. */
  end(isFailed: boolean): void;
}

/** Measures the sessions and calls of one side: the listener or the dialler. */
export class CallMeter {
  readonly #metrics: Metrics;
  readonly #clock: Clock;
  readonly #side: 'listener' | 'dialler';
  readonly #sessions: Record<Direction, number> = { forward: 0, reverse: 0 };
  /** Label objects by method, shared by all its calls. */
  readonly #labels = new Map<string, MetricLabels>();
  #serving = 0;
  #calling = 0;

  constructor(side: 'listener' | 'dialler', { metrics, clock }: { readonly metrics: Metrics; readonly clock: Clock }) {
    this.#side = side;
    this.#metrics = metrics;
    this.#clock = clock;
  }

  accepted(): void {
    this.#metrics.incrCounter(RPC_METRICS.accepted);
    this.#metrics.incrCounter(RPC_METRICS.allAccepted);
  }

  peerRefused(reason: string): void {
    this.#metrics.incrCounter(RPC_METRICS.peerRefused, 1, { reason });
  }

  frameRefused(reason: FrameRefusal): void {
    this.#metrics.incrCounter(RPC_METRICS.frameRefused, 1, { reason });
  }

  keepAliveLost(): void {
    this.#metrics.incrCounter(RPC_METRICS.keepAliveLost);
  }

  streamReset(): void {
    this.#metrics.incrCounter(RPC_METRICS.reset);
  }

  /** Number of open sessions. */
  sessions(direction: Direction): number {
    return this.#sessions[direction];
  }

  /** @returns a function to call when the session is closed */
  sessionOpened(direction: Direction): () => void {
    this.#countSession(direction, 1);
    return () => this.#countSession(direction, -1);
  }

  /**
   * @param method - the name, or `unknown` for a remote name that this agent does not have, to bound the label's
   * cardinality
   */
  received(method: string): MeteredCall {
    const labels = this.#ensureLabels(method);
    this.#metrics.incrCounter(RPC_METRICS.received, 1, labels);
    this.#metrics.incrCounter(RPC_METRICS.allReceived);
    this.#countServing(1);
    return this.#measure(labels, RPC_METRICS.served, RPC_METRICS.failed, (isFailed) => {
      if (isFailed) this.#metrics.incrCounter(RPC_METRICS.allFailed);
      this.#countServing(-1);
    });
  }

  made(method: string): MeteredCall {
    const labels = this.#ensureLabels(method);
    this.#metrics.incrCounter(RPC_METRICS.made, 1, labels);
    this.#countCalling(1);
    return this.#measure(labels, RPC_METRICS.took, RPC_METRICS.callFailed, () => this.#countCalling(-1));
  }

  #measure(labels: MetricLabels, duration: string, failures: string, onEnd: (isFailed: boolean) => void): MeteredCall {
    const start = this.#clock.monotonic();
    let isOpen = true;
    return {
      end: (isFailed) => {
        if (!isOpen) return;
        isOpen = false;
        this.#metrics.addSample(duration, (this.#clock.monotonic() - start) / 1_000, labels);
        if (isFailed) this.#metrics.incrCounter(failures, 1, labels);
        onEnd(isFailed);
      },
    };
  }

  #countSession(direction: Direction, change: number): void {
    this.#sessions[direction] += change;
    this.#metrics.setGauge(RPC_METRICS.sessions, this.#sessions[direction], { side: this.#side, direction });
  }

  #countServing(change: number): void {
    this.#serving += change;
    this.#metrics.setGauge(RPC_METRICS.serving, this.#serving, { side: this.#side });
  }

  #countCalling(change: number): void {
    this.#calling += change;
    this.#metrics.setGauge(RPC_METRICS.calling, this.#calling, { side: this.#side });
  }

  #ensureLabels(method: string): MetricLabels {
    let labels = this.#labels.get(method);
    if (labels === undefined) {
      labels = { method };
      this.#labels.set(method, labels);
    }
    return labels;
  }
}
