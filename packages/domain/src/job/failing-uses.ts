import { goQuote } from '@steppe/values';
import type { Job } from './job.js';
import type { Task } from './task.js';
import type { TaskGroup } from './task-group.js';
import { isLocalSource, UPLOAD_PREFIX } from './uploads.js';

/** Built-in drivers whose tasks always have the hostname of the node. */
const WITHOUT_HOSTNAME: ReadonlySet<string> = new Set(['raw_exec', 'exec', 'java', 'node']);
const UNSUPPORTED_SOURCE = /^(?:hg|gcs)::/;
/** Without a scheme or a variable, and without a host name before its first slash. */
const PLAIN_PATH = /^(?:[\w-]*\/[^:$@?]*|[\w.-]+)$/;

/** Warnings for valid settings that keep an allocation from running on any node. */
export const failingUses = ({ taskGroups }: Job): readonly string[] =>
  taskGroups.flatMap((group) => [
    ...hostnameWarnings(group),
    ...lifecycleWarnings(group),
    ...group.tasks.flatMap(artifactWarnings),
    ...group.tasks.flatMap(uploadWarnings),
  ]);

function hostnameWarnings({ name, networks: [network], tasks }: TaskGroup): readonly string[] {
  if (network === undefined || network.hostname === '') return [];
  const warning = (cause: string): string =>
    `group ${goQuote(name)} has a hostname, which ${cause} does not support; its allocations will fail`;
  if (network.mode === '' || network.mode === 'host') return [warning('the network mode "host"')];
  const task = tasks.find(({ driver }) => WITHOUT_HOSTNAME.has(driver));
  return task === undefined ? [] : [warning(`the driver ${goQuote(task.driver)} of task ${goQuote(task.name)}`)];
}

function lifecycleWarnings({ name, tasks }: TaskGroup): readonly string[] {
  const isAuxiliary = ({ lifecycle }: Task): boolean => lifecycle?.sidecar === true || lifecycle?.hook === 'poststop';
  return tasks.length > 0 && tasks.every(isAuxiliary)
    ? [`group ${goQuote(name)} has only sidecars and poststop tasks; its allocations will complete immediately`]
    : [];
}

/** Names only the prefix, because a source can contain credentials. */
function artifactWarnings({ name, artifacts }: Task): readonly string[] {
  const prefixes = new Set(artifacts.flatMap(({ source }) => UNSUPPORTED_SOURCE.exec(source)?.[0] ?? []));
  return [...prefixes].map(
    (prefix) => `task ${goQuote(name)} has an artifact from ${goQuote(prefix)}, which is not supported; it will fail`,
  );
}

function uploadWarnings({ name, artifacts }: Task): readonly string[] {
  return artifacts.flatMap(({ source, headers, insecure }) => {
    if (isLocalSource(source))
      return `task ${goQuote(name)} has the local artifact ${goQuote(source)}; it will fail unless \`steppe job run\` uploads it`;
    if (PLAIN_PATH.test(source))
      return `task ${goQuote(name)} has the artifact ${goQuote(source)}, which is no URL; it will fail. To upload local files, start the source with ./ or ../`;
    const hasHttpSettings = insecure || Object.keys(headers).length > 0;
    return source.startsWith(UPLOAD_PREFIX) && hasHttpSettings
      ? `task ${goQuote(name)} has an upload with headers or insecure, which have no effect on it`
      : [];
  });
}
