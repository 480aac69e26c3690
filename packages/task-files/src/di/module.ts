import { findGapsOf, IsolationProbe } from '@steppe/client/internal';
import { join, resolve } from 'node:path';
import { AllocationHook, ConsulApi, Fingerprinter, TaskApi } from '@steppe/client/di';
import { machineInterfaces, templateSettings } from '@steppe/config';
import { AgentConfig } from '@steppe/config/di';
import { SecretProvider, TemplateFunction } from '@steppe/extension';
import { SecretStore } from '@steppe/extension/internal';
import { Clock, many, namedLogger, optional, provide, Random, Startable } from '@steppe/runtime/di';
import { ContainerModule, type Bind } from 'inversify';
import { pluginsFingerprinter } from '../calls/plugins-fingerprinter.js';
import { SecretPrograms } from '../secret-programs/secret-programs.js';
import { SecretProviders } from '../secrets/secret-providers.js';
import { SecretsHook } from '../secrets/secrets-hook.js';
import { variablesProvider } from '../secrets/variables-provider.js';
import { ApiSocketHook } from '../socket/api-socket-hook.js';
import { DispatchPayloadHook } from '../payload/dispatch-payload-hook.js';
import { TemplatesHook } from '../templates/templates-hook.js';

/**
 * Binds the templates of tasks, with the settings of `client { template }`, their secrets, the payloads of dispatched
 * jobs, and the sockets for the API.
 */
export const taskFilesModule = new ContainerModule(({ bind }) => {
  provide(
    bind(TemplatesHook),
    {
      config: AgentConfig,
      api: TaskApi,
      consul: ConsulApi,
      store: optional(SecretStore),
      secretProviders: many(SecretProvider),
      secretPrograms: SecretPrograms,
      templateFunctions: many(TemplateFunction),
      clock: Clock,
      random: Random,
      logger: namedLogger('client'),
    },
    ({ config, ...deps }) =>
      new TemplatesHook({ ...deps, settings: templateSettings(config.client.template), interfaces: machineInterfaces }),
  );
  bind(AllocationHook).toService(TemplatesHook);
  provide(bind(IsolationProbe), { part: TemplatesHook }, ({ part }) => ({ findGaps: () => findGapsOf(part) }));
  provide(
    bind(Startable),
    { hook: TemplatesHook },
    ({ hook }): Startable => ({
      name: 'template-renderers',
      // Stops after the client node, whose templates may render until then.
      phase: 'membership',
      start: async () => undefined,
      stop: async () => hook.stop(),
    }),
  );
  provide(bind(SecretProvider), { api: TaskApi }, ({ api }) => variablesProvider(api));
  provide(
    bind(AllocationHook),
    {
      providers: many(SecretProvider),
      programs: SecretPrograms,
      store: optional(SecretStore),
      clock: Clock,
      random: Random,
    },
    ({ providers, programs, ...deps }) =>
      new SecretsHook({ ...deps, providers: new SecretProviders(providers, programs) }),
  );
  provide(
    bind(Fingerprinter),
    { providers: many(SecretProvider), functions: many(TemplateFunction) },
    pluginsFingerprinter,
  );
  bindSecretPrograms(bind);
  bind(AllocationHook).toConstantValue(new DispatchPayloadHook());
  provide(bind(ApiSocketHook), { api: TaskApi }, ({ api }) => new ApiSocketHook(api));
  bind(AllocationHook).toService(ApiSocketHook);
});

function bindSecretPrograms(bind: Bind): void {
  provide(
    bind(SecretPrograms),
    { config: AgentConfig, others: many(SecretProvider), clock: Clock, logger: namedLogger('client') },
    ({ config: { client, dataDir }, others, ...deps }) => {
      const plugins = client.commonPluginDir || (dataDir && join(dataDir, 'common_plugins'));
      // Jobs mean the built-in provider by `vault`, also on a node without Vault.
      const taken = ['vault', ...others.map(({ name }) => name)];
      return new SecretPrograms(
        {
          directory: plugins === '' ? undefined : resolve(plugins, 'secrets'),
          taken,
          variables: client.options['secret_programs.env.allowlist']?.split(',').map((name) => name.trim()),
        },
        deps,
      );
    },
  );
  bind(Fingerprinter).toService(SecretPrograms);
}
