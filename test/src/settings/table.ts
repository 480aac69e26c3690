import { AGENT_KEYS } from './agent-keys.js';
import { DRIVER_KEYS } from './driver-keys.js';
import { JOB_KEYS } from './job-keys.js';
import { SERVICE_KEYS } from './service-keys.js';
import type { SettingRow, UnsupportedSettings } from './setting-row.js';

/** Every setting of jobs, drivers and agents: each has an effect that a test observes, or is reported when it is used. */
export const SETTINGS: readonly SettingRow[] = [...JOB_KEYS, ...SERVICE_KEYS, ...DRIVER_KEYS, ...AGENT_KEYS];

export const UNSUPPORTED_SETTINGS: readonly UnsupportedSettings[] = SETTINGS.filter((row) => 'outcome' in row);

export const isJobKey = (key: string): boolean => key.startsWith('job.');
