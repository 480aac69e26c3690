import type * as x509 from './x509.js';

/** Loads the X.509 library, which is slow to load and rarely needed. */
export const loadX509 = (): Promise<typeof x509> => import('./x509.js');
