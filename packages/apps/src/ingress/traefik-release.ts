/**
 * The oldest release without known vulnerabilities in each minor version of Traefik, in ascending order. Every release
 * of Steppe raises them. The default image and the guide use the first.
 */
export const SAFE_TRAEFIK = ['3.7.23', '3.8.3'] as const;

export const DEFAULT_IMAGE = `docker.io/library/traefik:v${SAFE_TRAEFIK[0]}`;

/** The oldest release that is known to leave out the attributes of its access log, whose raw bytes can fail an export. */
export const ENCODES_ALL_REQUESTS = '3.7.21';

/** The version in the output of `traefik version`; `undefined` if it names none, as a build from source does. */
export const versionIn = (output: string): string | undefined =>
  /^Version: {1,20}v?(\d{1,4}\.\d{1,4}\.\d{1,4}(?:-[\w.]{1,20})?)$/m.exec(output)?.[1];

/** Compares two versions of Traefik. A prerelease is older than its release. */
export const isOlder = (version: string, other: string): boolean =>
  version.startsWith(`${other}-`) || version.localeCompare(other, 'en', { numeric: true }) < 0;

/** The release that should replace a version; `undefined` if it is recent enough. */
export function replacementFor(version: string): string | undefined {
  const lineOf = (each: string): string => each.split('.', 2).join('.');
  const safe = SAFE_TRAEFIK.find((each) => !isOlder(lineOf(each), lineOf(version)));
  return safe !== undefined && isOlder(version, safe) ? safe : undefined;
}
