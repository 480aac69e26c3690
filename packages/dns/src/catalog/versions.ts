import type { Instance } from './service-source.js';

const versions = new WeakMap<readonly Instance[], number>();
let last = 0;

/** Identifies a list of instances within this process, without retaining it. A service that changes gets a new list. */
export function versionOf(instances: readonly Instance[]): number {
  const known = versions.get(instances);
  if (known !== undefined) return known;
  last += 1;
  versions.set(instances, last);
  return last;
}
