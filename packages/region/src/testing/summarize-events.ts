import type { Commit } from '@steppe/state';
import type { StateEvents } from '../events/state-events.js';

/** Summarizes the events of commits: one string for each event type, with its topics. */
export function summarizeEvents(events: StateEvents, commits: readonly Commit[]): readonly string[] {
  return commits.flatMap((commit) => {
    const topics = new Map<string, Set<string>>();
    for (const { Type, Topic } of events.of(commit)) topics.set(Type, (topics.get(Type) ?? new Set()).add(Topic));
    return [...topics].map(([type, all]) => `${type}: ${[...all].join(' ')}`);
  });
}
