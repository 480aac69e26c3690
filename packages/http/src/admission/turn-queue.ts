import type { Sender } from './sender.js';

/** A request that waits for its turn, or has it. */
export interface Queued {
  readonly sender: Sender;
  /** When it began to wait, and then when it began to run. */
  sinceMs: number;
}

/** The requests of one account from one address. */
interface Line<Item> {
  running: number;
  /** Oldest first. */
  readonly waiting: Set<Item>;
}

interface Account<Item> {
  running: number;
  waiting: number;
  /** By address. The one that was served last comes last. */
  readonly lines: Map<string, Line<Item>>;
}

/** Decides whose request runs next. Accounts take turns, and so do the addresses of an account. */
export class TurnQueue<Item extends Queued> {
  /** The one that was served last comes last. */
  readonly #accounts = new Map<string, Account<Item>>();
  readonly #running = new Set<Item>();
  /** Running requests that are filed only once one has to wait, because sets and maps would make small requests dearer. */
  readonly #unfiled: Item[] = [];
  #waiting = 0;

  get waiting(): number {
    return this.#waiting;
  }

  get runningCount(): number {
    return this.#running.size + this.#unfiled.length;
  }

  isRunning(item: Item): boolean {
    return this.#unfiled.includes(item) || this.#running.has(item);
  }

  /** Complete only while a request waits. */
  get running(): ReadonlySet<Item> {
    return this.#running;
  }

  waitingOf({ account }: Sender): number {
    return this.#accounts.get(account)?.waiting ?? 0;
  }

  /** The request of this sender that has waited longest. */
  oldestOf({ account, address }: Sender): Item | undefined {
    const [oldest] = this.#accounts.get(account)?.lines.get(address)?.waiting ?? [];
    return oldest;
  }

  *allWaiting(): Generator<Item> {
    for (const { lines } of this.#accounts.values()) for (const { waiting } of lines.values()) yield* waiting;
  }

  /** The waiting request whose turn it is, if there is room for it. */
  next(limit: number): Item | undefined {
    for (const account of this.#accounts.values()) {
      if (account.waiting === 0 || !this.#hasRoom(limit, account.running, 0)) continue;
      for (const line of account.lines.values()) {
        const [oldest] = line.waiting;
        if (oldest !== undefined && this.#hasRoom(limit, account.running, line.running)) return oldest;
      }
    }
    return undefined;
  }

  wait(item: Item): void {
    for (const running of this.#unfiled.splice(0)) this.#file(running);
    this.#change(item, (account, line) => {
      line.waiting.add(item);
      account.waiting += 1;
      this.#waiting += 1;
    });
  }

  run(item: Item): void {
    if (this.#waiting === 0) this.#unfiled.push(item);
    else this.#file(item);
  }

  /** Removes a request, whether it waits, runs or has been removed before. */
  remove(item: Item): void {
    const at = this.#unfiled.indexOf(item);
    if (at !== -1) {
      this.#unfiled[at] = this.#unfiled.at(-1) ?? item;
      this.#unfiled.pop();
      return;
    }
    this.#change(item, (account, line) => {
      if (this.#running.delete(item)) {
        account.running -= 1;
        line.running -= 1;
      } else if (line.waiting.delete(item)) {
        account.waiting -= 1;
        this.#waiting -= 1;
      }
    });
  }

  /** Lets all other senders go first. */
  sendBack({ account: name, address }: Sender): void {
    const account = moveToEnd(this.#accounts, name);
    if (account !== undefined) moveToEnd(account.lines, address);
  }

  /** Neither an account below its share nor an idle address waits for the requests of others, which may take seconds. */
  #hasRoom(limit: number, ofAccount: number, ofLine: number): boolean {
    const share = Math.ceil(limit / this.#accounts.size);
    return this.#running.size < limit || ofAccount < (ofLine === 0 ? 2 * share : share);
  }

  #file(running: Item): void {
    this.#change(running, (account, line) => {
      account.running += 1;
      line.running += 1;
      this.#running.add(running);
    });
  }

  #change({ sender }: Item, change: (account: Account<Item>, line: Line<Item>) => void): void {
    const account = this.#accounts.get(sender.account) ?? { running: 0, waiting: 0, lines: new Map() };
    const line = account.lines.get(sender.address) ?? { running: 0, waiting: new Set<Item>() };
    change(account, line);
    if (line.running + line.waiting.size > 0) account.lines.set(sender.address, line);
    else account.lines.delete(sender.address);
    if (account.lines.size > 0) this.#accounts.set(sender.account, account);
    else this.#accounts.delete(sender.account);
  }
}

function moveToEnd<Value>(map: Map<string, Value>, key: string): Value | undefined {
  const value = map.get(key);
  if (value !== undefined && map.delete(key)) map.set(key, value);
  return value;
}
