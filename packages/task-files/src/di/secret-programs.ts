import { Fingerprinter } from '@steppe/client/di';
import { AgentConfig } from '@steppe/config/di';
import { SecretProvider } from '@steppe/extension';
import { Clock, many, namedLogger, provide } from '@steppe/runtime/di';
import type { Bind } from 'inversify';
import { join, resolve } from 'node:path';
import { SecretPrograms } from '../secret-programs/secret-programs.js';

export function bindSecretPrograms(bind: Bind): void {
  provide(
    bind(SecretPrograms),
    { config: AgentConfig, others: many(SecretProvider), clock: Clock, logger: namedLogger('client') },
    ({ config: { client, dataDir }, others, ...deps }) => {
      const plugins = client.commonPluginDir || (dataDir && join(dataDir, 'common_plugins'));
      // Jobs mean the built-in provider by `vault`, also on a node without Vault.
      const taken = ['vault', ...others.map(({ name }) => name)];
      return new SecretPrograms({ directory: plugins === '' ? undefined : resolve(plugins, 'secrets'), taken }, deps);
    },
  );
  bind(Fingerprinter).toService(SecretPrograms);
}
