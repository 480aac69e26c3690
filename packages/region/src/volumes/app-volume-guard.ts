import { ORIGIN_PARAMETER, parseAppVolume, type DynamicVolume } from '@steppe/domain/internal';
import { isAppService } from '@steppe/domain/apps/internal';
import { JOBS, type StateReader } from '@steppe/state';
import { APPS, HOST_VOLUMES, jobKey, NAMESPACES } from '@steppe/state/internal';
import { createHash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { jobOfRow } from '../scheduling/job-rows.js';

/** Jobs find volumes by name, so an app would start on a new one in place of its own. @returns why it must not be added */
export function appVolumeProblem(
  reader: StateReader,
  { name, namespace, pluginId, parameters }: DynamicVolume,
  isNodeUp: (id: string) => boolean,
): string | undefined {
  const owner = parseAppVolume(name);
  if (owner === undefined) return undefined;
  const isOf = (source: string, other: string): boolean => source.endsWith(`.${digestOf(other)}`);
  // Volume names are unique on a node, so taking the name of another namespace's app would block that app.
  if (!isOf(name, namespace) && [...reader.rows(NAMESPACES)].some((each) => isOf(name, each.name)))
    return `the name ${name} is reserved for an app of another namespace`;
  const isSame = (source: string): boolean => isDeepStrictEqual(parseAppVolume(source), owner);
  const twins = [...reader.rows(HOST_VOLUMES)].filter((each) => each.namespace === namespace && isSame(each.name));
  const renamed = twins.find((each) => each.name !== name);
  if (renamed !== undefined) {
    return `the app "${owner.app}" has this data in the volume ${renamed.name}: deploy it with Steppe 0.6.0 or later`;
  }
  const key = jobKey({ namespace, id: owner.app });
  const recorded = reader.get(APPS, key)?.volumes.find(({ source }) => isSame(source));
  const row = reader.get(JOBS, key);
  const job = row && jobOfRow(reader, row);
  const requests = isAppService(job) ? job?.taskGroups.flatMap(({ volumes }) => Object.values(volumes)) : [];
  if (recorded === undefined && requests?.some(({ source }) => isSame(source)) !== true) return undefined;
  // The node holds a successor until it has been filled.
  if (pluginId !== '' && Object.hasOwn(parameters, ORIGIN_PARAMETER)) return undefined;
  // A registered directory is how an operator offers data that was rescued from a lost node.
  const isRegistered = pluginId === '';
  if (twins.some(({ nodeId }) => !isRegistered || isNodeUp(nodeId)))
    return `the app "${owner.app}" already has a volume ${name}, and could start on a second one without its data`;
  // A deployment announces each volume that it means to create.
  if (isRegistered || (recorded?.id === '' && recorded.source === name)) return undefined;
  return `the app "${owner.app}" has lost its volume ${name}, and would start on an empty one: \`steppe deploy -new-volumes\` allows that`;
}

const digestOf = (namespace: string): string => createHash('sha256').update(namespace).digest('hex').slice(0, 8);
