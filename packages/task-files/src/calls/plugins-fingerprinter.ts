import type { Fingerprinter } from '@steppe/client';
import type { SecretProvider, TemplateFunction } from '@steppe/extension';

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
