import { CallStack, type StackCall } from '@steppe/runtime/internal';

/** What a sampled resource is, and how to tell its state. */
export interface ResourceKind<T = never> {
  readonly state: string;
  /** The depth of its stack, including the frames of Node.js. */
  readonly frames: number;
  /** At most one in this many resources is sampled. Default: 1. */
  readonly minStride?: number;
  /** Whether it may first look up a host name, so that one which is not open may still open. */
  readonly opensLate?: boolean;
  isOpen(resource: T): boolean;
  /** Its name in `process.getActiveResourcesInfo()`, or `undefined` while it is not listed there. */
  activeType(resource: T): string | undefined;
  /** The name of the function that it will call. */
  callbackOf?(resource: T): string;
  /** The number of open connections that it has accepted. */
  acceptedBy?(resource: T): number;
}

/** A sample retains neither its resource nor anything of the code that has created it. */
export interface ResourceSample {
  readonly kind: ResourceKind;
  readonly resource: WeakRef<never>;
  readonly calls: readonly StackCall[];
  /** The number of resources that this one stands for. */
  readonly weight: number;
}

/** A group is sampled in full until it has this many recent samples. Its stride then grows with every fourth one. */
const FULL_SAMPLES = 128;
/** A prime, so that alternating callers are sampled alike. */
const MAX_STRIDE = 1_021;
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

/** The samples with the same stack share its frames, which are dropped with the last of them. */
interface SharedStack {
  readonly key: string;
  readonly calls: readonly StackCall[];
  samples: number;
}

/** The stacks that have created a sample of the open timers and sockets. */
export class ResourceSampler {
  readonly #groups = new Map<number, Group>();
  readonly #samples = new Map<ResourceSample, SharedStack>();
  readonly #stacks = new Map<string, SharedStack>();
  #cursor = this.#samples.entries();

  /** Oldest first. Some belong to resources that have been closed. */
  get samples(): readonly ResourceSample[] {
    return [...this.#samples.keys()];
  }

  /**
   * @param key - the group, which has its own rate, so that the frequent timers of requests do not hide a slow leak
   * @param below - the stack begins with the caller of this function
   */
  note<T extends object>(key: number, kind: ResourceKind<T>, resource: T, below: CallableFunction): void {
    let group = this.#groups.get(key);
    if (group === undefined) this.#groups.set(key, (group = { stride: 1, countdown: 1, recent: 0, sampledAtMs: 0 }));
    group.countdown -= 1;
    if (group.countdown > 0) return;
    const [weight, nowMs] = [group.stride, performance.now()];
    group.recent = 1 + group.recent * 0.5 ** ((nowMs - group.sampledAtMs) / HALF_LIFE_MS);
    group.sampledAtMs = nowMs;
    group.stride = Math.min(
      MAX_STRIDE,
      (kind.minStride ?? 1) + Math.max(0, Math.floor((group.recent - FULL_SAMPLES) / 4)),
    );
    group.countdown = group.stride;
    this.#dropClosed();
    if (this.#samples.size >= MAX_SAMPLES) return;
    // The calls are read at once, because a raw stack retains the receiver of each.
    const stack = this.#share(new CallStack(kind.frames, below).calls);
    this.#samples.set({ kind, resource: new WeakRef(resource as never), calls: stack.calls, weight }, stack);
  }

  #share(calls: readonly StackCall[]): SharedStack {
    const key = calls.map(({ url, lineNumber, columnNumber }) => `${url}:${lineNumber}:${columnNumber}`).join();
    const stack = this.#stacks.get(key) ?? { key, calls, samples: 0 };
    stack.samples += 1;
    this.#stacks.set(key, stack);
    return stack;
  }

  #dropClosed(): void {
    for (let left = CHECKS_PER_SAMPLE; left > 0; left -= 1) {
      const { done, value } = this.#cursor.next();
      if (done === true) this.#cursor = this.#samples.entries();
      else if (isOver(value[0])) this.#drop(...value);
    }
  }

  #drop(sample: ResourceSample, stack: SharedStack): void {
    this.#samples.delete(sample);
    stack.samples -= 1;
    if (stack.samples === 0) this.#stacks.delete(stack.key);
  }
}

function isOver({ kind, resource }: ResourceSample): boolean {
  const alive = resource.deref();
  return alive === undefined || (kind.opensLate !== true && !kind.isOpen(alive));
}
