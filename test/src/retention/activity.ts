import { eventually } from '@steppe/testing';
import { ok } from 'node:assert/strict';

/** Performs work, or waits for an agent to do so. Resolves with the number of repetitions that it saw, at least 1. */
export type Activity = () => Promise<number>;

/** By a plural noun, such as `heartbeats`. */
export type Activities = Readonly<Record<string, Activity>>;

/**
 * Work that a caller causes. `work` checks its own effect, and gets a new number each time. It is retried, because calls
 * between agents time out on an overloaded machine.
 */
export function driven(work: (serial: number) => Promise<unknown>, copies = 1): Activity {
  let serial = 0;
  return async () => (await Promise.all(numbered(copies, () => eventually(() => work((serial += 1)))))).length;
}

/** Work that an agent does by itself, and that raises a counter. */
export function counted(read: () => number | Promise<number>): Activity {
  return async () => {
    const before = await eventually(read);
    return eventually(async () => {
      const added = (await read()) - before;
      ok(added > 0, 'the counter does not rise');
      return added;
    });
  };
}

/** Work that an agent does by itself, and that leaves a new value each time, such as a token. */
export function observed(read: () => Promise<readonly string[]>): Activity {
  const seen = new Set<string>();
  return () =>
    eventually(async () => {
      const before = seen.size;
      for (const value of await read()) seen.add(value);
      ok(seen.size > before, 'no new result');
      return seen.size - before;
    });
}

/** Runs activities side by side, each at least that many times. @returns the repetitions of each */
export async function repeatAll(activities: Activities, times: number): Promise<ReadonlyMap<string, number>> {
  const repeat = async ([name, activity]: [string, Activity]): Promise<[string, number]> => {
    let done = 0;
    try {
      while (done < times) done += await activity();
    } catch (cause) {
      throw new Error(`${name} stopped after ${done} of ${times}: ${String(cause)}`, { cause });
    }
    return [name, done];
  };
  return new Map(await Promise.all(Object.entries(activities).map(repeat)));
}

export const numbered = <T>(length: number, make: (i: number) => T): T[] => Array.from({ length }, (_, i) => make(i));
