import { appError } from '../errors.js';
import { durationMs } from '../project/duration.js';
import type { PackageSettings } from '../project/package-settings.js';
import type { Terms } from '../terms.js';
import { processNamed, type AppSpec, type Runtime, type ServiceSettings } from './app-spec.js';

export const MIN_HEALTHY_MS = 5_000;
export const STOP_TIMEOUT_MS = 30_000;
export const CHECK_TIMEOUT_MS = 2_000;
const HEALTHY_DEADLINE_MS = 60_000;
const MINIMUMS = [
  ['count', 1],
  ['cpu', 1],
  ['memory', 64],
] as const;

/** The settings that an app keeps until a later deployment changes them. */
export interface Settings extends ServiceSettings, Pick<Runtime, 'cpu' | 'memory' | 'stopTimeoutMs'> {
  readonly count: number;
  /** With `undefined`, the isolation depends on what the nodes support. */
  readonly isolation: string | undefined;
}

/**
 * Checks the ranges and formats of settings.
 * @param nameOf - names a setting in the way that the caller has given it
 * @throws APP_SETTING_INVALID
 */
export function checkSettings(chosen: PackageSettings, nameOf: Terms['setting']): void {
  const { port = 0, checkPath = '', healthyDeadline, isolation = 'sandbox', run = '' } = chosen;
  const check = (isValid: boolean, key: keyof PackageSettings, rule: string): void => {
    if (!isValid) throw appError('APP_SETTING_INVALID', `${nameOf(key)} must ${rule}`);
  };
  check(['sandbox', 'process'].includes(isolation), 'isolation', `be sandbox or process, got ${isolation}`);
  check(['', 'program', 'function'].includes(run), 'run', `be program, function or empty, got ${run}`);
  check(
    chosen.legacy !== true,
    'legacy',
    'be removed, because all apps are built by the same rules. The deployment then names what the app would lose, and how to keep it',
  );
  for (const [key, minimum] of MINIMUMS)
    check((chosen[key] ?? minimum) >= minimum, key, `be at least ${minimum}, got ${chosen[key]}`);
  check(port >= 0 && port <= 65_535, 'port', `be between 0 and 65535, got ${port}`);
  check(checkPath === '' || checkPath.startsWith('/'), 'checkPath', `start with /, got ${checkPath}`);
  for (const key of ['heartbeat', 'healthyDeadline', 'stopTimeout', 'checkTimeout'] as const)
    check((durationMs(chosen[key]) ?? 1) > 0, key, `be a positive duration such as 30m, got ${chosen[key]}`);
  for (const key of ['heartbeat', 'checkTimeout'] as const)
    check((durationMs(chosen[key]) ?? Infinity) >= 1_000, key, 'be at least 1s');
  check(
    (durationMs(healthyDeadline) ?? Infinity) > MIN_HEALTHY_MS,
    'healthyDeadline',
    `be longer than ${MIN_HEALTHY_MS / 1_000}s`,
  );
}

/** Completes the chosen settings with those of the current release, and then with the defaults. */
export function settingsOf(chosen: PackageSettings, current: AppSpec | undefined): Settings {
  const { settings: old, runtime } = current ?? {};
  const web = processNamed(current, 'web');
  const { port = old?.port ?? 0, privatePort = old?.privatePort } = chosen;
  const checkTimeoutMs = durationMs(chosen.checkTimeout) ?? old?.checkTimeoutMs ?? CHECK_TIMEOUT_MS;
  return {
    count: chosen.count ?? web?.count ?? 1,
    cpu: chosen.cpu ?? runtime?.cpu ?? 100,
    memory: chosen.memory ?? runtime?.memory ?? 256,
    port,
    tags: chosen.tags?.filter((tag) => tag !== '') ?? old?.tags ?? [],
    checkPath: chosen.checkPath ?? old?.checkPath ?? '',
    healthyDeadlineMs: durationMs(chosen.healthyDeadline) ?? old?.healthyDeadlineMs ?? HEALTHY_DEADLINE_MS,
    stopTimeoutMs: durationMs(chosen.stopTimeout) ?? runtime?.stopTimeoutMs ?? STOP_TIMEOUT_MS,
    heartbeat: chosen.heartbeat ?? old?.heartbeat ?? '10s',
    // A canary cannot share a node with the instance that has its static port.
    hasCanary: chosen.canary ?? (web === undefined || port !== old?.port ? port === 0 : old.hasCanary),
    workersWait: chosen.workersWait ?? old?.workersWait ?? true,
    ...((chosen.sticky ?? old?.sticky) === true && { sticky: true }),
    ...(privatePort !== undefined && { privatePort }),
    ...(checkTimeoutMs !== CHECK_TIMEOUT_MS && { checkTimeoutMs }),
    ...((chosen.restartUnhealthy ?? (old === undefined || old.restartUnhealthy)) === true && {
      restartUnhealthy: true,
    }),
    isolation: chosen.isolation ?? (runtime?.isolation === 'process' ? 'process' : undefined),
    run: (chosen.run ?? old?.run) || undefined,
  };
}
