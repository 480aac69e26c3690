import { renewFromMachine } from '../upgrade/renew-jobs.js';
import { createUpgrade } from '../upgrade/upgrade.js';
import { hostOf } from './init-and-join.js';

export const upgrade = createUpgrade(hostOf, renewFromMachine);
