import type { Outage } from './outage/diagnose.js';
import { currentOutage } from './outage/watch-outage.js';
import { useStore } from './store.js';

/** What is wrong with the whole region, or with the way to it; `undefined` if nothing is. The frame shows it. */
export const useOutage = (): Outage | undefined => useStore(currentOutage);
