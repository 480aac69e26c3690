import { jsonBytes, MAX_NAME_LENGTH } from '../schema/schema-parts.js';
import { MAX_REGISTRATION_BYTES, type NodeRegistration } from './node.js';

/** The part of a registration that dynamic host volumes may fill. One namespace gets at most half of it. */
export const VOLUME_ROOM_BYTES = 320 * 1_024;
/** The part for CSI plugins, and that for attributes. Dynamic metadata has as much. */
const SHARE_BYTES = 64 * 1_024;

type Kind = 'volumes' | 'plugins' | 'attributes';

/** An entry of one of the maps in a registration. */
interface Entry {
  readonly map: object;
  readonly key: string;
  readonly bytes: number;
  readonly owner: string;
  /** Its size in proportion to the share of its owner. */
  readonly load: number;
}

export interface FittedRegistration {
  readonly registration: NodeRegistration;
  readonly omitted: readonly Pick<Entry, 'key' | 'owner'>[];
}

/**
 * Leaves out the entries for which servers would refuse a registration, so that no token, job or plugin takes a node
 * down. Whoever is furthest above their share loses their largest entry first.
 * @param kinds - what may be left out
 */
export function fitRegistration(node: NodeRegistration, kinds: readonly Kind[]): FittedRegistration {
  const entries = kinds.flatMap((kind) => ENTRIES[kind](node));
  const omitted = entries.filter(({ key }) => key.length > MAX_NAME_LENGTH);
  let excess = jsonBytes(without(node, omitted)) - MAX_REGISTRATION_BYTES;
  for (const entry of excess > 0 ? byOveruse(entries.filter(({ key }) => key.length <= MAX_NAME_LENGTH)) : []) {
    omitted.push(entry);
    excess -= entry.bytes;
    if (excess <= 0) break;
  }
  return { registration: without(node, omitted), omitted };
}

const ENTRIES: Readonly<Record<Kind, (node: NodeRegistration) => readonly Entry[]>> = {
  volumes: ({ hostVolumes }) =>
    entriesOf(hostVolumes, VOLUME_ROOM_BYTES / 2, ({ created }) => created && `volumes of ${created.namespace}`),
  plugins: ({ csiControllerPlugins, csiNodePlugins }) =>
    [csiControllerPlugins, csiNodePlugins].flatMap((map) => entriesOf(map, SHARE_BYTES, () => 'CSI plugins')),
  attributes: (node) =>
    [node, ...Object.values(node.drivers)].flatMap(({ attributes }) =>
      entriesOf(attributes, SHARE_BYTES, () => 'attributes'),
    ),
};

/** @param ownerOf - `undefined` for an entry that always stays */
function entriesOf<T>(
  map: Readonly<Record<string, T>> | undefined,
  shareBytes: number,
  ownerOf: (value: T) => string | undefined,
): readonly Entry[] {
  if (map === undefined) return [];
  return Object.entries(map).flatMap(([key, value]) => {
    const owner = ownerOf(value);
    const bytes = jsonBytes([key, value]) - '[]'.length;
    return owner === undefined ? [] : { map, key, bytes, owner, load: bytes / shareBytes };
  });
}

function byOveruse(entries: readonly Entry[]): readonly Entry[] {
  const totals = new Map<string, number>();
  return entries
    .toSorted((a, b) => a.bytes - b.bytes)
    .map((entry) => {
      const total = (totals.get(entry.owner) ?? 0) + entry.load;
      totals.set(entry.owner, total);
      return { entry, total };
    })
    .toSorted((a, b) => b.total - a.total)
    .map(({ entry }) => entry);
}

function without(node: NodeRegistration, omitted: readonly Entry[]): NodeRegistration {
  if (omitted.length === 0) return node;
  const keys = new Map<object, Set<string>>();
  for (const { map, key } of omitted) keys.set(map, (keys.get(map) ?? new Set<string>()).add(key));
  const kept = <T>(map: Readonly<Record<string, T>>): Readonly<Record<string, T>> =>
    Object.fromEntries(Object.entries(map).filter(([key]) => keys.get(map)?.has(key) !== true));
  const { attributes, drivers, hostVolumes, csiControllerPlugins, csiNodePlugins } = node;
  return {
    ...node,
    attributes: kept(attributes),
    drivers: Object.fromEntries(
      Object.entries(drivers).map(([name, driver]) => [name, { ...driver, attributes: kept(driver.attributes) }]),
    ),
    ...(hostVolumes && { hostVolumes: kept(hostVolumes) }),
    ...(csiControllerPlugins && { csiControllerPlugins: kept(csiControllerPlugins) }),
    ...(csiNodePlugins && { csiNodePlugins: kept(csiNodePlugins) }),
  };
}
