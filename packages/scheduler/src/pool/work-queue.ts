import { PriorityHeap } from '../broker/priority-heap.js';

/** The place of an item in a queue, from its submission until it is removed. */
export interface Ticket<Item> {
  readonly item: Item;
  readonly priority: number;
  readonly key: string | undefined;
  readonly sequence: number;
  isReady: boolean;
  /** Its neighbors among the items with its key. */
  before: Ticket<Item> | undefined;
  after: Ticket<Item> | undefined;
}

/** Orders items by priority and age. Of the items with one key, only the oldest can be taken. */
export class WorkQueue<Item> {
  readonly #onReady: () => void;
  /** Removed tickets stay until they reach the top, or outnumber the others. */
  readonly #heap = new PriorityHeap<Ticket<Item>>();
  readonly #lastOfKey = new Map<string, Ticket<Item>>();
  #ready = 0;
  #sequence = 0;

  /** @param onReady - called whenever one more item can be taken */
  constructor(onReady: () => void) {
    this.#onReady = onReady;
  }

  get hasReady(): boolean {
    return this.#ready > 0;
  }

  add(item: Item, priority: number, key: string | undefined): Ticket<Item> {
    const before = key === undefined ? undefined : this.#lastOfKey.get(key);
    this.#sequence += 1;
    const ticket = { item, priority, key, sequence: this.#sequence, isReady: false, before, after: undefined };
    if (key !== undefined) this.#lastOfKey.set(key, ticket);
    if (before === undefined) this.offer(ticket);
    else before.after = ticket;
    return ticket;
  }

  /** The ticket keeps its key until it is removed. */
  take(): Ticket<Item> | undefined {
    let ticket = this.#heap.pop();
    while (ticket?.isReady === false) ticket = this.#heap.pop();
    if (ticket !== undefined) this.#withdraw(ticket);
    return ticket;
  }

  /** Lets a ticket that was taken be taken again, with its original age. */
  offer(ticket: Ticket<Item>): void {
    ticket.isReady = true;
    this.#ready += 1;
    this.#push(ticket);
    this.#onReady();
  }

  remove(ticket: Ticket<Item>): void {
    if (ticket.isReady) {
      this.#withdraw(ticket);
      if (this.#heap.size > 2 * this.#ready) this.#compact();
    }
    const { key, before, after } = ticket;
    if (key === undefined) return;
    if (before !== undefined) before.after = after;
    if (after !== undefined) {
      after.before = before;
      if (before === undefined) this.offer(after);
    } else if (before === undefined) this.#lastOfKey.delete(key);
    else this.#lastOfKey.set(key, before);
  }

  #withdraw(ticket: Ticket<Item>): void {
    ticket.isReady = false;
    this.#ready -= 1;
  }

  #push(ticket: Ticket<Item>): void {
    this.#heap.push(ticket, -ticket.priority, ticket.sequence);
  }

  #compact(): void {
    const ready = this.#heap.values().filter(({ isReady }) => isReady);
    this.#heap.clear();
    for (const ticket of ready) this.#push(ticket);
  }
}
