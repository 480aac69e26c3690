import type { ApiClient, Job, Task } from '@steppe/api';
import { taskOf } from '@steppe/apps/internal';
import {
  CRON_PREFIX,
  hasAppMark,
  isAppPart,
  isAppService,
  marksOf,
  partId,
  splitStored,
  variablePath,
} from '@steppe/domain/apps/internal';

interface Written {
  readonly path: string;
  readonly namespace: string | undefined;
  /** The keys of the items that the variable has after the write. */
  readonly keys: readonly string[];
}

/**
 * Warns if a job's own variable lacks items that its `secret` blocks name. Otherwise the text is empty. Never rejects.
 */
export async function lostItemsWarning(client: ApiClient, { path, namespace, keys }: Written): Promise<string> {
  const [, id] = /^nomad\/jobs\/([^/]+)/.exec(path) ?? [];
  // The token may not be allowed to read the job.
  const job = id === undefined ? undefined : await client.get('/v1/job/{id}', { id, namespace }).catch(() => undefined);
  if (job === undefined || job.Stop) return '';
  const lost = keysOf(job, path).filter((key) => !keys.includes(key));
  if (lost.length === 0) return '';
  const remedy = isAppService(marksOf(job))
    ? 'Store its values with `steppe deploy -env-file=FILE`.'
    : 'Put them back, or change the job.';
  return `Warning: the job "${id}" names items that ${path} does not have: ${lost.join(', ')}. Its running tasks keep their old values, and new ones lack these. ${remedy}\n`;
}

/** Refuses a write to a variable of an app that would keep its tasks from starting. */
export async function requireAppItems(client: ApiClient, { path, namespace, keys }: Written): Promise<void> {
  const [, app, part = '', task] = /^nomad\/jobs\/([^/]+)\/([\w-]+)(\/app)?$/.exec(path) ?? [];
  if (app === undefined || (task === undefined && !part.startsWith(CRON_PREFIX))) return;
  const id = task === undefined ? partId(app, part) : app;
  const job = await client.get('/v1/job/{id}', { id, namespace }).catch(() => undefined);
  // The app mark alone is enough here, because a job that was copied from an app needs these items too.
  if (job === undefined || !(hasAppMark(marksOf(job)) || isAppPart(marksOf(job)))) return;
  // The app's main variable is the source of all copies, so it needs every key, even without a web process.
  const needed = path === variablePath(app) ? Object.values(splitStored(taskOf(job)?.Env).keys) : keysOf(job, path);
  if (needed.every((key) => keys.includes(key))) return;
  throw new Error(
    `Nothing was written, because the app "${app}" could not start without the items of ${path}. Change its values with \`steppe app env set -name=${app} NAME=value\`.`,
  );
}

const keysOf = ({ TaskGroups }: Job, path: string): readonly string[] => [
  ...new Set((TaskGroups ?? []).flatMap(({ Tasks }) => Tasks ?? []).flatMap((task) => namedKeys(task, path))),
];

function namedKeys({ Secrets, Env, Config }: Task, path: string): readonly string[] {
  const blocks = new Set(
    Secrets?.filter(({ Provider, Path }) => Provider === 'nomad' && Path === path).map(({ Name }) => Name),
  );
  const references = JSON.stringify([Env, Config]).matchAll(/\$\{secret\.([\w-]+)\.([\w.-]+)\}/g);
  return Array.from(references).flatMap(([, block = '', key = '']) => (blocks.has(block) ? key : []));
}
