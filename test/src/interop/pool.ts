import { expect } from '@jest/globals';
import { eventually, type SerfAgent } from '@steppe/testing';
import type { SteppeMember } from './steppe-member.js';

/**
 * Maximum time for news to reach all members, in milliseconds. It usually takes less than a second. But gossip goes to
 * random peers a limited number of times, so a member may miss it until the next exchange of the full state 30 s later.
 */
const SPREAD_MS = 120_000;

/** A member of either kind. */
export type AnyMember = SerfAgent | SteppeMember;

/**
 * Waits for one member at a time. Each query of a real agent starts a process, which blocks the event loop of the Steppe members,
 * and many at once make them miss probes.
 */
async function waitForEach(
  members: readonly AnyMember[],
  withinMs: number,
  check: (member: AnyMember) => Promise<void>,
): Promise<void> {
  for (const member of members) await eventually(withinMs, () => check(member));
}

/** Waits until every given member sees exactly these statuses. */
export async function allSee(
  members: readonly AnyMember[],
  statuses: Readonly<Record<string, string>>,
  withinMs = SPREAD_MS,
): Promise<void> {
  await waitForEach(members, withinMs, async (member) => expect(await member.statuses()).toEqual(statuses));
}

/** Waits until every given member sees this status of one member. */
export async function allSeeOne(
  members: readonly AnyMember[],
  name: string,
  status: string | undefined,
  withinMs = SPREAD_MS,
): Promise<void> {
  await waitForEach(members, withinMs, async (member) =>
    expect([member.name, (await member.statuses())[name]]).toEqual([member.name, status]),
  );
}

/** Maps the names to the status `alive`. */
export const alive = (...names: readonly string[]): Readonly<Record<string, string>> =>
  Object.fromEntries(names.map((name) => [name, 'alive']));

/** Members started by a test, which are stopped at its end in any case. */
export class Started {
  readonly #members: AnyMember[] = [];

  add<M extends AnyMember>(member: M): M {
    this.#members.push(member);
    return member;
  }

  async endAll(): Promise<void> {
    await Promise.all(this.#members.splice(0).map((member) => member.kill()));
  }
}
