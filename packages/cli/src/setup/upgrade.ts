import { createUpgrade } from '../upgrade/upgrade.js';
import { hostOf } from './init-and-join.js';

export const upgrade = createUpgrade(hostOf);
