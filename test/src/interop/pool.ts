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

const readStatuses = async (member: AnyMember) => member.statuses();

/** Waits until every given member sees exactly these statuses. */
export async function allSee(
  members: readonly AnyMember[],
  statuses: Readonly<Record<string, string>>,
  withinMs = SPREAD_MS,
): Promise<void> {
  await Promise.all(
    members.map((member) => eventually(withinMs, async () => expect(await readStatuses(member)).toEqual(statuses))),
  );
}

/** Waits until every given member sees this status of one member. */
export async function allSeeOne(
  members: readonly AnyMember[],
  name: string,
  status: string | undefined,
  withinMs = SPREAD_MS,
): Promise<void> {
  await Promise.all(
    members.map((member) =>
      eventually(withinMs, async () =>
        expect([member.name, (await readStatuses(member))[name]]).toEqual([member.name, status]),
      ),
    ),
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
