/**
 * Version information. Nomad clients compare versions with the API releases they know, so the version is that of the
 * supported API, with Steppe's own version as build metadata.
 */
export const BUILD = {
  /** Version of Steppe. */
  steppeVersion: '0.1.0',
  /** The Nomad release whose API this build supports. */
  apiVersion: '2.0.6',
  metadata: 'steppe.0.1.0',
  /** Value of the `build` tag and the `nomad.version` attribute. */
  fullVersion: '2.0.6+steppe.0.1.0',
} as const;

/** Output of `steppe version` and `steppe-worker -version`. */
export const versionText = (): string => `Steppe v${BUILD.steppeVersion}\nAgent API of Nomad v${BUILD.apiVersion}\n`;
