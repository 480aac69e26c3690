import { VERSION } from './version.js';

const API_VERSION = '2.0.6';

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
export const versionText = (): string => `Steppe v${BUILD.steppeVersion}\nAgent API of Nomad v${BUILD.apiVersion}\n`;
