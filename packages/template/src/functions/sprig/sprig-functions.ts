import type { GoFunctions } from '../../values/go-function.js';
import { SPRIG_LISTS } from './list-functions.js';
import { SPRIG_MAPS } from './map-functions.js';
import { SPRIG_NUMBERS } from './number-functions.js';
import { SPRIG_PATHS } from './path-functions.js';
import { SPRIG_PATTERNS } from './pattern-functions.js';
import { SPRIG_TEXTS } from './text-functions.js';
import { SPRIG_VALUES } from './value-functions.js';
import { SPRIG_VERSIONS } from './version-functions.js';

/**
 * The Sprig functions, prefixed with `sprig_`. Only pure functions are included: none for random values, keys, dates or
 * the environment.
 */
export const SPRIG_FUNCTIONS: GoFunctions = Object.fromEntries(
  Object.entries({
    ...SPRIG_TEXTS,
    ...SPRIG_NUMBERS,
    ...SPRIG_LISTS,
    ...SPRIG_MAPS,
    ...SPRIG_VALUES,
    ...SPRIG_PATTERNS,
    ...SPRIG_PATHS,
    ...SPRIG_VERSIONS,
  }).map(([name, called]) => [`sprig_${name}`, called]),
);
