import { LOG_LEVELS } from '@steppe/runtime';

/** Levels of log lines: all except `off`. */
export const SHOWN_LEVELS = LOG_LEVELS.filter((level) => level !== 'off');
