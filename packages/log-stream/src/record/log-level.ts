import { LOG_LEVELS, type LogLevel } from '@steppe/runtime';

const RANKS = Object.fromEntries(LOG_LEVELS.map((level, rank) => [level, rank])) as Readonly<Record<LogLevel, number>>;

/** A level as a number, starting with 0 for trace; a record passes a threshold if its rank is at least the threshold's. */
export const rankOf = (level: LogLevel): number => RANKS[level];

/** Above the rank of every record: the threshold if there is no reader. */
export const NOBODY = RANKS.off;
