import { AllocationHook, ClientRuntimeOptions, ExecOptions, Fingerprinter } from '@steppe/client/di';
import { UploadLink } from '@steppe/client/internal';
import { AgentConfig } from '@steppe/config/di';
import { Clock, namedLogger, optional, provide } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { DownloadProgram } from '../download/download-program.js';
import { downloadSettings } from '../download/download-settings.js';
import { Downloads } from '../download/downloads.js';
import { createUploadFetcher } from '../download/upload-fetcher.js';
import { ArtifactsHook } from '../hook/artifacts-hook.js';

/** Binds the downloads of artifacts, with the settings of `client { artifact }`. */
export const artifactsModule = new ContainerModule(({ bind }) => {
  provide(
    bind(ArtifactsHook),
    {
      config: AgentConfig,
      options: ClientRuntimeOptions,
      exec: optional(ExecOptions),
      link: optional(UploadLink),
      clock: Clock,
      logger: namedLogger('client'),
    },
    ({ config, options: { environment = {} }, exec, link, ...deps }) => {
      const settings = downloadSettings(config);
      const program = new DownloadProgram({ ...deps, settings, environment, hiddenPaths: exec?.hiddenPaths ?? [] });
      const fetchUpload = link && createUploadFetcher(link, deps.clock);
      return new ArtifactsHook({ downloads: new Downloads({ program, settings, fetchUpload }) });
    },
  );
  bind(AllocationHook).toService(ArtifactsHook);
  provide(bind(Fingerprinter), { config: AgentConfig }, ({ config }): Fingerprinter => {
    const isRestricted = downloadSettings(config).credentialHosts?.includes('*') === false;
    return {
      name: 'artifact',
      fingerprint: async () => ({ attributes: { 'artifact.credentials.restricted': String(isRestricted) } }),
    };
  });
});
