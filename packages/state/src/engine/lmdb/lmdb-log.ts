import type { Logger } from '@steppe/runtime';
import type { Commit, Mutation } from '../../change/commit.js';
import { partsOf, type Steps } from '../../steps.js';
import type { LmdbStorage } from './lmdb-storage.js';

/**
 * Reads the stored log from after its last unreadable entry. Only watchers and events depend on the log, not the rows.
 */
export function* readLog({ log }: LmdbStorage, logger: Logger): Steps<readonly Commit[]> {
  let commits: Commit[] = [];
  for (const part of partsOf(log.getRange())) {
    for (const { key, value } of part) {
      const mutations = decodeEntry(value);
      if (mutations === undefined) {
        logger.error('failed to read state log entry; events up to it cannot be replayed', { index: key });
        commits = [];
      } else commits.push({ index: key, mutations });
    }
    yield;
  }
  return commits;
}

function decodeEntry(text: string): readonly Mutation[] | undefined {
  try {
    const entry: unknown = JSON.parse(text);
    return Array.isArray(entry) && entry.every(isMutation) ? entry : undefined;
  } catch {
    return undefined;
  }
}

function isMutation(given: unknown): given is Mutation {
  const { op, table, key, value, createIndex } = Object(given) as Readonly<Record<string, unknown>>;
  if (typeof table !== 'string' || typeof key !== 'string') return false;
  return op === 'delete' || (op === 'put' && typeof value === 'string' && typeof createIndex === 'number');
}
