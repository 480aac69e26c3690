import { fields, type Infer } from '@steppe/domain/schema/internal';
import { parseVersion } from '@steppe/values/internal';
import { OLDEST_ETCD } from './oldest-etcd.js';
import * as v from 'valibot';

export const VERSION_RECORD = fields({
  last: v.string(),
  /** The last release of the minor version before it. */
  previous: v.exactOptional(v.string()),
});
/** The etcd versions that have run successfully on a member's data. */
export interface VersionRecord extends Infer<typeof VERSION_RECORD> {}

/** The versions that are known to have written a member's data. */
export interface DataVersions extends Partial<VersionRecord> {
  /** etcd's cluster version, which rises when all members run a new minor version. */
  readonly cluster?: string | undefined;
}

/** The etcd of another server. */
export interface PeerVersion {
  readonly name: string;
  readonly version: string;
}

/**
 * The oldest release from which each minor version can be reached, from etcd's upgrade guides. 3.5.26 repairs the
 * member list that 3.6 reads; later additions to that guide concern the v2 API, which these members never enable.
 */
const UPGRADES_FROM: ReadonlyMap<string, string> = new Map([
  ['3.5', '3.4.0'],
  ['3.6', '3.5.26'],
  ['3.7', '3.6.11'],
]);
const NEWEST = '3.7';

const segmentsOf = (version: string): readonly number[] =>
  parseVersion(version, { strict: false })?.segments ?? [0, 0, 0];

/** `3.5` for `3.5.16`. */
const minorOf = (version: string): string => segmentsOf(version).slice(0, 2).join('.');

function compare(a: string, b: string): number {
  const other = segmentsOf(b);
  return segmentsOf(a).reduce((order, segment, i) => order || segment - (other[i] ?? 0), 0);
}

const compareMinors = (a: string, b: string): number => compare(minorOf(a), minorOf(b));

export const isTooOld = (version: string): boolean => compareMinors(version, OLDEST_ETCD) < 0;

export const isUntested = (version: string): boolean => compareMinors(version, NEWEST) > 0;

export const isSameMinor = (a: string, b: string): boolean => compareMinors(a, b) === 0;

/** The record after `version` has run successfully on the data. */
export function recordAfter(record: VersionRecord | undefined, version: string): VersionRecord {
  if (record === undefined || compareMinors(version, record.last) < 0) return { last: version };
  return isSameMinor(version, record.last) ? { ...record, last: version } : { last: version, previous: record.last };
}

/** Why `program` must not open this data, with advice; `undefined` if it may. */
export function dataRefusal(program: string, { last, previous, cluster: stored }: DataVersions): string | undefined {
  // A new cluster has the version 3.0 until all members have answered.
  const cluster = stored === undefined || isTooOld(stored) ? undefined : minorOf(stored);
  // An agent that keeps no record may have upgraded etcd since.
  const from = cluster !== undefined && (last === undefined || compareMinors(cluster, last) > 0) ? cluster : last;
  if (from === undefined || isSameMinor(program, from)) return undefined;
  const refusal = (advice: string): string => `etcd ${program} cannot take over the data of etcd ${from}: ${advice}`;
  if (compareMinors(program, from) < 0) {
    // etcd allows a rollback until the last member has been upgraded.
    const isRollback = [previous, cluster].every((each) => each !== undefined && isSameMinor(each, program));
    return isRollback ? undefined : refusal(`downgrades are not supported, so install etcd ${minorOf(from)} again`);
  }
  const advice = upgradeAdvice(from, program);
  if (advice !== undefined) return refusal(advice);
  return cluster !== undefined && compareMinors(cluster, from) < 0
    ? refusal(`the region is still at ${cluster}, so first run etcd ${minorOf(from)} on every server`)
    : undefined;
}

/** Why `program` cannot be in one cluster with these peers, with advice; `undefined` if it can. */
export function peerRefusal(program: string, peers: readonly PeerVersion[]): string | undefined {
  for (const { name, version } of peers) {
    const order = compareMinors(program, version);
    const advice =
      order === 0 ? undefined : order > 0 ? upgradeAdvice(version, program) : upgradeAdvice(program, version);
    if (advice !== undefined) return `etcd ${program} cannot work with etcd ${version} of server ${name}: ${advice}`;
  }
  return undefined;
}

/** The same for a new member of a running cluster, whose version is that of its oldest member. */
export function joinRefusal(program: string, members: readonly PeerVersion[]): string | undefined {
  const [oldest] = members.map(({ version }) => version).toSorted(compare);
  return oldest !== undefined && compareMinors(program, oldest) < 0
    ? `etcd ${program} cannot join a region that runs etcd ${oldest}: install etcd ${minorOf(oldest)} on this server`
    : peerRefusal(program, members);
}

/** The step that must come first in an upgrade to a newer minor version; `undefined` if there is none. */
function upgradeAdvice(from: string, to: string): string | undefined {
  const required = UPGRADES_FROM.get(minorOf(to));
  if (required === undefined) {
    return `this release of Steppe knows upgrades up to etcd ${NEWEST}, so use etcd ${minorOf(from)} or upgrade Steppe`;
  }
  if (compare(from, required) >= 0) return undefined;
  if (isSameMinor(from, required)) return `first run etcd ${required} or a later ${minorOf(required)} on every server`;
  const next = [...UPGRADES_FROM.keys()].find((minor) => compareMinors(minor, from) > 0);
  return `minor versions cannot be skipped, so first run the latest etcd ${next} on every server`;
}
