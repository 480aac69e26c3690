// A node gets all its volumes in one message, and lists them in its registration. Both have a size limit.
import type { StoredVolume } from '@steppe/domain';
import { distinctCapabilities, type DynamicVolume } from '@steppe/domain/internal';
import { jsonBytes, MAX_NAME_LENGTH, VOLUME_ROOM_BYTES } from '@steppe/domain/schema/internal';
import type { StateReader } from '@steppe/state';
import { HOST_VOLUMES } from '@steppe/state/internal';
import { goQuote } from '@steppe/values';

const MAX_PATH_LENGTH = 4_096;
const MAX_SETTINGS_BYTES = 64 * 1_024;
/** Assumed for every path, because a plugin reports its own only later. */
const MIN_PATH_LENGTH = 100;
/** A message may be this many times as large as a registration. */
const MESSAGE_RATIO = 8;

export function sizeProblems(volume: DynamicVolume): readonly string[] {
  const { name, hostPath, parameters, constraints, requestedCapabilities } = volume;
  return [
    ...(name.length > MAX_NAME_LENGTH ? [`name is longer than ${MAX_NAME_LENGTH} characters`] : []),
    ...(hostPath.length > MAX_PATH_LENGTH ? [`host path is longer than ${MAX_PATH_LENGTH} characters`] : []),
    ...(jsonBytes([parameters, constraints, requestedCapabilities]) > MAX_SETTINGS_BYTES
      ? [`parameters, constraints and capabilities are larger than ${MAX_SETTINGS_BYTES} bytes`]
      : []),
  ];
}

/**
 * Why its node has no room for a new or changed volume; `undefined` if it has. A namespace gets half of the room that the
 * others leave, so it cannot lock them out.
 */
export function roomProblem(reader: StateReader, volume: DynamicVolume): string | undefined {
  const { id, namespace, nodeId } = volume;
  let own = roomOf(volume);
  const before = reader.get(HOST_VOLUMES, id);
  if (before !== undefined && own <= roomOf(before)) return undefined;
  const others = new Map<string, number>();
  for (const each of reader.find(HOST_VOLUMES, 'node', nodeId)) {
    if (each.namespace !== namespace) others.set(each.namespace, (others.get(each.namespace) ?? 0) + roomOf(each));
    else if (each.id !== id) own += roomOf(each);
  }
  // What a namespace has beyond its half is from an earlier release, and gives way in the registration.
  const left = [...others.values()]
    .toSorted((a, b) => b - a)
    .reduce((room, used) => room - Math.min(used, room / 2), VOLUME_ROOM_BYTES);
  return own <= left / 2
    ? undefined
    : `namespace ${goQuote(namespace)} has no room for more volumes on node ${nodeId}: delete some, or use another node`;
}

/** Stored rows are immutable, and each new volume sums up those of its node. */
const rooms = new WeakMap<DynamicVolume, number>();

function roomOf(volume: DynamicVolume): number {
  const known = rooms.get(volume);
  if (known !== undefined) return known;
  const { id, name, namespace, hostPath, requestedCapabilities } = volume;
  const created = { id, namespace, requestedCapabilities: distinctCapabilities(requestedCapabilities) };
  const offer = [name, { path: hostPath.padEnd(MIN_PATH_LENGTH), readOnly: false, created }];
  const room = Math.max(jsonBytes(offer), jsonBytes(volume) / MESSAGE_RATIO);
  rooms.set(volume, room);
  return room;
}

/** Shortens a volume that an earlier release has accepted, so that its node still gets the others, and can delete it. */
export function withinLimits(volume: StoredVolume): StoredVolume {
  if (sizeProblems(volume).length === 0) return volume;
  const { id, name, pluginId, parameters, requestedCapabilities } = volume;
  return {
    ...volume,
    // No job can ask for a name that is too long.
    name: name.length > MAX_NAME_LENGTH ? `${name.slice(0, 64)}...${id}` : name,
    constraints: [],
    parameters: pluginId === '' ? {} : parameters,
    requestedCapabilities: distinctCapabilities(requestedCapabilities),
  };
}
