import { isSteppeError, parseGoDuration } from '@steppe/values';
import { appError } from '../errors.js';
import type { PackageSettings } from '../project/package-settings.js';
import type { Terms } from '../terms.js';
import { processNamed, type AppSpec, type Runtime, type ServiceSettings } from './app-spec.js';

export const MIN_HEALTHY_MS = 5_000;
export const STOP_TIMEOUT_MS = 30_000;
const NS_PER_MS = 1e6;
const LEAST = [
  ['count', 1],
  ['cpu', 1],
  ['memory', 64],
] as const;

/** What lasts until a later deployment changes it. */
export interface Settings extends ServiceSettings, Pick<Runtime, 'cpu' | 'memory' | 'stopTimeoutMs'> {
  readonly count: number;
  /** `undefined` leaves the choice to the nodes' abilities. */
  readonly isolation: string | undefined;
}

/** @param nameOf - names a setting as the caller has given it @throws APP_SETTING_INVALID */
export function checkSettings(chosen: PackageSettings, nameOf: Terms['setting']): void {
  const { port = 0, checkPath = '', heartbeat, healthyDeadline, isolation = 'sandbox', run = '' } = chosen;
  const check = (isValid: boolean, key: keyof PackageSettings, rule: string): void => {
    if (!isValid) throw appError('APP_SETTING_INVALID', `${nameOf(key)} must ${rule}`);
  };
  check(['sandbox', 'process'].includes(isolation), 'isolation', `be sandbox or process, got ${isolation}`);
  check(['', 'program', 'function'].includes(run), 'run', `be program, function or empty, got ${run}`);
  for (const [key, least] of LEAST)
    check((chosen[key] ?? least) >= least, key, `be at least ${least}, got ${chosen[key]}`);
  check(port >= 0 && port <= 65_535, 'port', `be between 0 and 65535, got ${port}`);
  check(checkPath === '' || checkPath.startsWith('/'), 'checkPath', `start with /, got ${checkPath}`);
  for (const key of ['heartbeat', 'healthyDeadline', 'stopTimeout'] as const)
    check((durationMs(chosen[key]) ?? 1) > 0, key, `be a positive duration such as 30m, got ${chosen[key]}`);
  check((durationMs(heartbeat) ?? Infinity) >= 1_000, 'heartbeat', 'be at least 1s');
  check(
    (durationMs(healthyDeadline) ?? Infinity) > MIN_HEALTHY_MS,
    'healthyDeadline',
    `be longer than ${MIN_HEALTHY_MS / 1_000}s`,
  );
}

/** Takes each setting that is not chosen from the current release. */
export function settingsOf(chosen: PackageSettings, current: AppSpec | undefined): Settings {
  const { settings: old, runtime } = current ?? {};
  const web = processNamed(current, 'web');
  const { port = old?.port ?? 0 } = chosen;
  return {
    count: chosen.count ?? web?.count ?? 1,
    cpu: chosen.cpu ?? runtime?.cpu ?? 100,
    memory: chosen.memory ?? runtime?.memory ?? 256,
    port,
    tags: chosen.tags?.filter((tag) => tag !== '') ?? old?.tags ?? [],
    checkPath: chosen.checkPath ?? old?.checkPath ?? '',
    healthyDeadlineMs: durationMs(chosen.healthyDeadline) ?? old?.healthyDeadlineMs ?? 60_000,
    stopTimeoutMs: durationMs(chosen.stopTimeout) ?? runtime?.stopTimeoutMs ?? STOP_TIMEOUT_MS,
    heartbeat: chosen.heartbeat ?? old?.heartbeat ?? '10s',
    // A canary cannot share a node with the instance that has its static port.
    hasCanary: chosen.canary ?? (web === undefined || port !== old?.port ? port === 0 : old.hasCanary),
    workersWait: chosen.workersWait ?? old?.workersWait ?? true,
    ...((chosen.sticky ?? old?.sticky) === true && { sticky: true }),
    isolation: chosen.isolation ?? (runtime?.isolation === 'process' ? 'process' : undefined),
    run: (chosen.run ?? old?.run) || undefined,
  };
}

/** 0 if the text is no duration. */
function durationMs(text: string | undefined): number | undefined {
  try {
    return text === undefined ? undefined : Number(parseGoDuration(text)) / NS_PER_MS;
  } catch (error) {
    if (!isSteppeError(error, 'DURATION_INVALID')) throw error;
    return 0;
  }
}
