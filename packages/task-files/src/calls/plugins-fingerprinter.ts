import type { Fingerprinter } from '@steppe/client';
import type { SecretProvider, TemplateFunction } from '@steppe/extension';
import { STORE_PROVIDER } from '../secrets/store-failure.js';

/** Names the secret providers and template functions of a node in its attributes, for constraints. */
export const pluginsFingerprinter = ({
  providers,
  functions,
}: {
  readonly providers: readonly SecretProvider[];
  readonly functions: readonly TemplateFunction[];
}): Fingerprinter => ({
  name: 'task-plugins',
  fingerprint: async () => ({
    attributes: Object.fromEntries([
      // The `vault` block, which such secrets need, has its own constraint.
      [`plugins.secrets.${STORE_PROVIDER}.version`, '1.0.0'] as const,
      ...providers.map(
        ({ name, version }) =>
          [
            `plugins.secrets.${name}.version`,
            typeof version === 'string' && version !== '' ? version : '1.0.0',
          ] as const,
      ),
      ...functions.map(({ name }) => [`plugins.template_functions.${name}`, 'true'] as const),
    ]),
  }),
});
