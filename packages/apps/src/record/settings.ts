import { goQuote, isSteppeError, parseGoDuration } from '@steppe/values';
import { basename } from 'node:path';
import type { Package } from '#workstation';
import { appError } from '../errors.js';
import type { PackageSettings } from '../project/package-settings.js';
import type { Terms } from '../terms.js';
import { processNamed, type AppSpec, type Runtime, type ServiceSettings } from './app-spec.js';

export const MIN_HEALTHY_MS = 5_000;
export const STOP_TIMEOUT_MS = 30_000;
const NS_PER_MS = 1e6;

/** What lasts until a later deployment changes it. */
export interface Settings extends ServiceSettings, Pick<Runtime, 'cpu' | 'memory' | 'stopTimeoutMs'> {
  readonly count: number;
  /** `undefined` leaves the choice to the nodes' abilities. */
  readonly isolation: string | undefined;
}

/** @throws APP_SETTING_INVALID */
export function checkSettings(chosen: PackageSettings): void {
  const { port = 0, checkPath: path = '' } = chosen;
  for (const [name, least] of [
    ['count', 1],
    ['cpu', 1],
    ['memory', 64],
  ] as const) {
    if ((chosen[name] ?? least) < least)
      throw appError('APP_SETTING_INVALID', `-${name} must be at least ${least}, got ${chosen[name]}`);
  }
  if (port < 0 || port > 65_535)
    throw appError('APP_SETTING_INVALID', `-port must be between 0 and 65535, got ${port}`);
  if (path !== '' && !path.startsWith('/'))
    throw appError('APP_SETTING_INVALID', `-check-path must start with /, got ${path}`);
  if ((durationMs('-heartbeat', chosen.heartbeat) ?? 1_000) < 1_000)
    throw appError('APP_SETTING_INVALID', '-heartbeat must be at least 1s');
  if (settingsOf(chosen, undefined).healthyDeadlineMs <= MIN_HEALTHY_MS)
    throw appError('APP_SETTING_INVALID', `-healthy-deadline must be longer than ${MIN_HEALTHY_MS / 1_000}s`);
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
    healthyDeadlineMs: durationMs('-healthy-deadline', chosen.healthyDeadline) ?? old?.healthyDeadlineMs ?? 60_000,
    stopTimeoutMs: durationMs('-stop-timeout', chosen.stopTimeout) ?? runtime?.stopTimeoutMs ?? STOP_TIMEOUT_MS,
    heartbeat: chosen.heartbeat ?? old?.heartbeat ?? '10s',
    // A canary cannot share a node with the instance that has its static port.
    hasCanary: chosen.canary ?? (web === undefined || port !== old?.port ? port === 0 : old.hasCanary),
    workersWait: chosen.workersWait ?? old?.workersWait ?? true,
    ...((chosen.sticky ?? old?.sticky) === true && { sticky: true }),
    isolation: chosen.isolation ?? (runtime?.isolation === 'process' ? 'process' : undefined),
    run: (chosen.run ?? old?.run) || undefined,
  };
}

function durationMs(flag: string, text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  try {
    const ms = Number(parseGoDuration(text)) / NS_PER_MS;
    if (ms > 0) return ms;
  } catch (error) {
    if (!isSteppeError(error, 'DURATION_INVALID')) throw error;
  }
  throw appError('APP_SETTING_INVALID', `${flag} must be a positive duration such as 30m, got ${text}`);
}

/** The name of the job and its service, which must be a DNS label. `@acme/shop` becomes `acme-shop`. */
export function serviceName({ directory, manifest }: Package, given: string | undefined): string {
  const words = (manifest.name || basename(directory)).toLowerCase().match(/[a-z\d]+/g) ?? [];
  return given ?? words.join('-');
}

/** @throws APP_SETTING_INVALID */
export function requireName(name: string, terms: Terms): string {
  if (/^[a-z\d][a-z\d-]{0,62}$/i.test(name) && !name.endsWith('-')) return name;
  throw appError(
    'APP_SETTING_INVALID',
    `${goQuote(name)} cannot name a service: give ${terms.name} up to 63 letters, digits and inner hyphens`,
  );
}

/** @throws APP_SETTING_INVALID */
export function requireOneNamespace(namespace: string, terms: Terms): void {
  if (namespace === '*')
    throw appError('APP_SETTING_INVALID', `A service runs in one namespace: name it with ${terms.namespace}`);
}
