import type { Sender } from './sender.js';

/** A request that is waiting or running. */
export interface Queued {
  readonly sender: Sender;
  /** When the request began to wait. Once it runs, this is the time of its start. */
  sinceMs: number;
}

/** The requests of one account from one address. */
interface AddressQueue<Item> {
  running: number;
  /** The waiting requests, oldest first. */
  readonly waiting: Set<Item>;
}

interface Account<Item> {
  running: number;
  waiting: number;
  /** The queues by address, with the most recently served one last. */
  readonly queues: Map<string, AddressQueue<Item>>;
}

/** Chooses the next request by round robin: among accounts first, and then among the addresses of an account. */
export class TurnQueue<Item extends Queued> {
  /** The accounts by name, with the most recently served one last. */
  readonly #accounts = new Map<string, Account<Item>>();
  readonly #running = new Set<Item>();
  /**
   * Running requests that are not yet in `#running` and `#accounts`. They are indexed only once a request has to wait,
   * because updating sets and maps would cost each small request more CPU time.
   */
  readonly #unindexed: Item[] = [];
  #waiting = 0;

  get waiting(): number {
    return this.#waiting;
  }

  get runningCount(): number {
    return this.#running.size + this.#unindexed.length;
  }

  isRunning(item: Item): boolean {
    return this.#unindexed.includes(item) || this.#running.has(item);
  }

  /** The running requests. The set is complete only while some request waits. */
  get running(): ReadonlySet<Item> {
    return this.#running;
  }

  waitingOf({ account }: Sender): number {
    return this.#accounts.get(account)?.waiting ?? 0;
  }

  /** The request of this sender that has waited longest. */
  oldestOf({ account, address }: Sender): Item | undefined {
    const [oldest] = this.#accounts.get(account)?.queues.get(address)?.waiting ?? [];
    return oldest;
  }

  *allWaiting(): Generator<Item> {
    for (const { queues } of this.#accounts.values()) for (const { waiting } of queues.values()) yield* waiting;
  }

  /**
   * The waiting request whose turn it is, if there is room for it.
   * @param isHeld - whether a request must wait although there is room, given the running requests of its account
   */
  next(limit: number, isHeld: (item: Item, running: number) => boolean): Item | undefined {
    for (const account of this.#accounts.values()) {
      if (account.waiting === 0 || !this.#hasRoom(limit, account.running, 0)) continue;
      for (const queue of account.queues.values()) {
        const [oldest] = queue.waiting;
        if (oldest === undefined || isHeld(oldest, account.running)) continue;
        if (this.#hasRoom(limit, account.running, queue.running)) return oldest;
      }
    }
    return undefined;
  }

  wait(item: Item): void {
    for (const running of this.#unindexed.splice(0)) this.#index(running);
    this.#change(item, (account, queue) => {
      queue.waiting.add(item);
      account.waiting += 1;
      this.#waiting += 1;
    });
  }

  run(item: Item): void {
    if (this.#waiting === 0) this.#unindexed.push(item);
    else this.#index(item);
  }

  /** Removes a request, whether it waits, runs or has been removed before. */
  remove(item: Item): void {
    const at = this.#unindexed.indexOf(item);
    if (at !== -1) {
      this.#unindexed[at] = this.#unindexed.at(-1) ?? item;
      this.#unindexed.pop();
      return;
    }
    this.#change(item, (account, queue) => {
      if (this.#running.delete(item)) {
        account.running -= 1;
        queue.running -= 1;
      } else if (queue.waiting.delete(item)) {
        account.waiting -= 1;
        this.#waiting -= 1;
      }
    });
  }

  /** Moves a sender behind all others. */
  moveToBack({ account: name, address }: Sender): void {
    const account = moveToEnd(this.#accounts, name);
    if (account !== undefined) moveToEnd(account.queues, address);
  }

  /**
   * An account below its fair share may exceed the limit, and an idle address up to twice that share. They would
   * otherwise wait for the requests of others, which may take seconds.
   */
  #hasRoom(limit: number, runningOfAccount: number, runningOfAddress: number): boolean {
    const share = Math.ceil(limit / this.#accounts.size);
    return this.#running.size < limit || runningOfAccount < (runningOfAddress === 0 ? 2 * share : share);
  }

  #index(running: Item): void {
    this.#change(running, (account, queue) => {
      account.running += 1;
      queue.running += 1;
      this.#running.add(running);
    });
  }

  #change({ sender }: Item, change: (account: Account<Item>, queue: AddressQueue<Item>) => void): void {
    const account = this.#accounts.get(sender.account) ?? { running: 0, waiting: 0, queues: new Map() };
    const queue = account.queues.get(sender.address) ?? { running: 0, waiting: new Set<Item>() };
    change(account, queue);
    if (queue.running + queue.waiting.size > 0) account.queues.set(sender.address, queue);
    else account.queues.delete(sender.address);
    if (account.queues.size > 0) this.#accounts.set(sender.account, account);
    else this.#accounts.delete(sender.account);
  }
}

function moveToEnd<Value>(map: Map<string, Value>, key: string): Value | undefined {
  const value = map.get(key);
  if (value !== undefined && map.delete(key)) map.set(key, value);
  return value;
}
