import { CallStack } from '@steppe/runtime/internal';

/** What a sampled resource is, and how to tell its state. */
export interface ResourceKind<T = never> {
  readonly state: string;
  /** The depth of its stack, including the frames of Node.js. */
  readonly frames: number;
  isOpen(resource: T): boolean;
  /** The name of the function that it will call, if it has one. */
  callbackOf?(resource: T): string;
  /** Its name in `process.getActiveResourcesInfo()`, or `undefined` while it is not listed there. */
  activeType(resource: T): string | undefined;
}

export interface ResourceSample {
  readonly kind: ResourceKind;
  readonly resource: never;
  readonly stack: CallStack;
  /** The number of resources that this one stands for. */
  readonly weight: number;
}

/** A group is sampled in full until it has this many recent samples. Its stride then grows by one for every eight more. */
const FULL_SAMPLES = 128;
/** A prime, so that alternating callers are sampled alike. */
const MAX_STRIDE = 127;
const HALF_LIFE_MS = 300_000;
const MAX_SAMPLES = 10_000;
/** The older samples that each new one checks, in order to drop those of closed resources. */
const CHECKS_PER_SAMPLE = 4;

interface Group {
  stride: number;
  countdown: number;
  recent: number;
  sampledAtMs: number;
}

/** The stacks that have created a sample of the open timers and sockets. */
export class ResourceSampler {
  readonly #groups = new Map<number, Group>();
  readonly #samples = new Set<ResourceSample>();
  #cursor = this.#samples.values();

  /**
   * @param key - the group, which has its own rate, so that the frequent timers of requests do not hide a slow leak
   * @param below - the stack begins with the caller of this function
   */
  note<T>(key: number, kind: ResourceKind<T>, resource: T, below: (...args: never[]) => unknown): void {
    let group = this.#groups.get(key);
    if (group === undefined) this.#groups.set(key, (group = { stride: 1, countdown: 1, recent: 0, sampledAtMs: 0 }));
    group.countdown -= 1;
    if (group.countdown > 0) return;
    this.#dropClosed(CHECKS_PER_SAMPLE);
    if (this.#samples.size < MAX_SAMPLES) {
      const stack = new CallStack(kind.frames, below);
      this.#samples.add({ kind, resource: resource as never, stack, weight: group.stride });
    }
    const nowMs = performance.now();
    group.recent = 1 + group.recent * 0.5 ** ((nowMs - group.sampledAtMs) / HALF_LIFE_MS);
    group.sampledAtMs = nowMs;
    group.stride = Math.min(MAX_STRIDE, 1 + Math.max(0, Math.floor((group.recent - FULL_SAMPLES) / 8)));
    group.countdown = group.stride;
  }

  open(): readonly ResourceSample[] {
    return [...this.#samples].filter(({ kind, resource }) => kind.isOpen(resource));
  }

  #dropClosed(checks: number): void {
    for (let left = checks; left > 0; left -= 1) {
      const { done, value } = this.#cursor.next();
      if (done === true) this.#cursor = this.#samples.values();
      else if (!value.kind.isOpen(value.resource)) this.#samples.delete(value);
    }
  }
}
