import { expect } from '@jest/globals';
import { eventually, type SerfAgent } from '@steppe/testing';
import type { SteppeMember } from './steppe-member.js';

/** News usually reaches all members within a second. */
const REPEAT_AFTER_MS = 5_000;

/** A member of either kind. */
export type AnyMember = SerfAgent | SteppeMember;

/** Sends the news that the members are expected to see. */
type Announce = () => Promise<void>;

/**
 * Waits for one member at a time. Each query of a real agent starts a process, which blocks the event loop of the Steppe members,
 * and many at once make them miss probes.
 * @param announce - is repeated while the wait lasts, because gossip goes to random peers a limited number of times
 */
async function waitForEach(
  members: readonly AnyMember[],
  check: (member: AnyMember) => Promise<void>,
  announce?: Announce,
): Promise<void> {
  let announcedMs = performance.now();
  for (const member of members) {
    await eventually(async () => {
      if (performance.now() - announcedMs > REPEAT_AFTER_MS) {
        announcedMs = performance.now();
        await announce?.();
      }
      await check(member);
    });
  }
}

/** Waits until every given member sees exactly these statuses. */
export async function allSee(
  members: readonly AnyMember[],
  statuses: Readonly<Record<string, string>>,
  announceAgain?: Announce,
): Promise<void> {
  await waitForEach(members, async (member) => expect(await member.statuses()).toEqual(statuses), announceAgain);
}

/** Waits until every given member sees this status of one member. */
export async function allSeeOne(
  members: readonly AnyMember[],
  name: string,
  status: string | undefined,
  announceAgain?: Announce,
): Promise<void> {
  await waitForEach(
    members,
    async (member) => expect([member.name, (await member.statuses())[name]]).toEqual([member.name, status]),
    announceAgain,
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
