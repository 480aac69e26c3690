import type { Difference } from './api-objects.js';

export const isIndex = ({ place }: Difference): boolean => /\.(Create|Modify|JobModify)?Index$/.test(place);

const isEmpty = (value: unknown): boolean => ['null', '""', '0', '[]'].includes(JSON.stringify(value ?? null));

/** One API omits a field that the other leaves empty; they also do so for objects that were not imported. */
const isOmitted = ({ left, right }: Difference): boolean =>
  isEmpty(left) && isEmpty(right) && ((left ?? null) === null || (right ?? null) === null);

function isRoundedTime({ place, left, right }: Difference): boolean {
  if (!place.endsWith('Time') || ![left, right].every((each) => /^\d+$/.test(String(each)))) return false;
  return Math.abs(Number(BigInt(String(left)) - BigInt(String(right)))) < 1_000;
}

type Check = (steppe: unknown) => boolean;
const any: Check = () => true;
const oneOf =
  (...values: readonly unknown[]): Check =>
  (value) =>
    values.includes(value);

/** The fields that `docs/operating/import.md` names, each with a check of Steppe's value. */
const DOCUMENTED: readonly (readonly [place: RegExp, Check])[] = [
  [/^\/v1\/(namespace|node\/pool|acl\/auth-method|acl\/binding-rule)\/\S+ \.Hash$/, any],
  [/^\/v1\/acl\/auth-method\/staff \.Config\.OIDCClientSecret$/, isEmpty],
  [/^\/v1\/var\/leader\S+ \.Lock$/, isEmpty],
  [/^\/v1\/volume\/host\/\S+ \.(PluginID|Allocations\.0)$/, isEmpty],
  [/^\/v1\/volume\/host\/\S+ \.State$/, oneOf('unavailable')],
  [/^\/v1\/volumes\/claims\S+ \.0\.ID$/, any],
  [/^\/v1\/volumes\/claims\S+ \.0\.AllocID$/, isEmpty],
  [/^\/v1\/job\/(?!finished|stopped|leap-day%2F)\S+ \.Status$/, oneOf('pending')],
  // On Steppe, only the current version has a status.
  [/^\/v1\/job\/\S+ \.Versions\.\d+\.Status$/, oneOf('pending', 'dead', '')],
  [/^\/v1\/job\/\S+ \.StatusDescription$/, (value) => /^(Held since|Ended before) its import/.test(String(value))],
  [/^\/v1\/job\/web\S+ \S*\.Scaling\.ID$/, any],
  // Its only constraint is that on `consul.version`.
  [/^\/v1\/job\/web\S+ \S*\.TaskGroups\.0\.Constraints$/, isEmpty],
];

/** Nomad lists the payload of a version in compressed form. That of the job itself is compared. */
const isCompressed = ({ place }: Difference): boolean => /\.Versions\.\d+\.Payload$/.test(place);

/** For a difference between Nomad, on the left, and Steppe. */
export const isExpected = (difference: Difference): boolean =>
  [isIndex, isOmitted, isRoundedTime, isCompressed].some((rule) => rule(difference)) ||
  DOCUMENTED.some(([place, check]) => place.test(difference.place) && check(difference.right));
