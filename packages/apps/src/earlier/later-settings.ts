// This module reads settings from a job that its stored specification may lack, for example after a change by Steppe
// 0.5.0.
import type { Job } from '@steppe/api';
import { APP_META, restartsUnhealthy } from '@steppe/domain/apps/internal';
import { tryDecodeJson, tryDecodeValue } from '@steppe/domain/decoding/internal';
import { PRIVATE_PORTS_META } from '@steppe/domain/internal';
import * as v from 'valibot';
import { CRON_TASKS } from '../project/package-settings.js';
import type { AppSpec, Strings } from '../record/app-spec.js';
import { CHECK_TIMEOUT_MS } from '../record/settings.js';

type Cron = AppSpec['cron'];

function withoutTimeout(task: Cron[string]): Cron[string] {
  const { timeout: _, ...rest } = task;
  return rest;
}

export function splitTimeouts(tasks: Cron): { readonly cron: Cron; readonly cronTimeouts?: Strings } {
  const all = Object.entries(tasks);
  const limited = all.flatMap(([name, { timeout }]) => (timeout === undefined ? [] : [[name, timeout] as const]));
  return {
    cron: Object.fromEntries(all.map(([name, task]) => [name, withoutTimeout(task)])),
    ...(limited.length > 0 && { cronTimeouts: Object.fromEntries(limited) }),
  };
}

function withTimeouts(cron: Cron, timeouts: Strings = {}): Cron {
  const all = Object.entries(cron).map(([name, task]) => [
    name,
    Object.hasOwn(timeouts, name) ? { ...task, timeout: timeouts[name] } : task,
  ]);
  return tryDecodeValue(CRON_TASKS, Object.fromEntries(all)) ?? cron;
}

export function withLaterSettings(spec: AppSpec, job: Job): AppSpec {
  const { Meta, TaskGroups } = job;
  const web = TaskGroups?.find(({ Name }) => Name === 'web');
  const checkTimeoutMs = (web?.Services?.[0]?.Checks?.[0]?.Timeout ?? 0) / 1e6 || CHECK_TIMEOUT_MS;
  const timeouts = tryDecodeJson(v.record(v.string(), v.string()), Meta?.[APP_META.cronTimeouts] ?? '{}');
  const labels = web?.Meta?.[PRIVATE_PORTS_META];
  const settings = {
    ...spec.settings,
    ...(checkTimeoutMs !== CHECK_TIMEOUT_MS && { checkTimeoutMs }),
    ...(restartsUnhealthy({ meta: web?.Meta ?? {} }) && { restartUnhealthy: true }),
    ...(labels !== undefined && { privatePort: labels !== '' }),
  };
  const backup = tryDecodeJson(v.string(), Meta?.[APP_META.backupCommand] ?? '');
  return { ...spec, settings, cron: withTimeouts(spec.cron, timeouts), ...(backup !== undefined && { backup }) };
}
