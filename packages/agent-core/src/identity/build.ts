import { VERSION } from './version.js';

const API_VERSION = '2.0.6';

/** Only the bundles of the programs define it. */
declare const STEPPE_REVISION: string | undefined;

/** The commit of this build, with `+CHANGES` if its checkout had uncommitted changes; empty if it is not known. */
export const REVISION: string = typeof STEPPE_REVISION === 'string' ? STEPPE_REVISION : '';

/**
 * Version information. Nomad clients compare versions with the API releases they know, so the version is that of the
 * supported API, with Steppe's own version as build metadata.
 */
export const BUILD: {
  /** Version of Steppe. */
  readonly steppeVersion: string;
  /** The Nomad release whose API this build supports. */
  readonly apiVersion: string;
  readonly metadata: string;
  /** Value of the `build` tag and the `nomad.version` attribute. */
  readonly fullVersion: string;
} = {
  steppeVersion: VERSION,
  apiVersion: API_VERSION,
  metadata: `steppe.${VERSION}`,
  fullVersion: `${API_VERSION}+steppe.${VERSION}`,
};

/** Output of `steppe version` and `steppe-worker -version`. */
export const versionText = (): string => {
  const revision = REVISION === '' ? '' : `Revision ${REVISION}\n`;
  return `Steppe v${BUILD.steppeVersion}\nAgent API of Nomad v${BUILD.apiVersion}\n${revision}`;
};
