import { AllocationHook, ClientRuntimeOptions, ExecOptions } from '@steppe/client/di';
import { findGapsOf, IsolationProbe, NodeStorage, UploadLink } from '@steppe/client/internal';
import { AgentConfig } from '@steppe/config/di';
import { Clock, namedLogger, optional, provide, token } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { DownloadProgram } from '../download/download-program.js';
import { downloadSettings } from '../download/download-settings.js';
import { Downloads } from '../download/downloads.js';
import { createUploadFetcher } from '../download/upload-fetcher.js';
import { ArtifactsHook } from '../hook/artifacts-hook.js';

const Program = token<DownloadProgram>('@steppe/artifacts/Program');

/** Binds the downloads of artifacts, with the settings of `client { artifact }`. */
export const artifactsModule = new ContainerModule(({ bind }) => {
  provide(
    bind(Program),
    {
      config: AgentConfig,
      options: ClientRuntimeOptions,
      exec: optional(ExecOptions),
      clock: Clock,
      logger: namedLogger('client'),
    },
    ({ config, options: { environment = {} }, exec, ...deps }) =>
      new DownloadProgram({
        ...deps,
        settings: downloadSettings(config),
        environment,
        hiddenPaths: exec?.hiddenPaths ?? [],
      }),
  );
  provide(
    bind(ArtifactsHook),
    { config: AgentConfig, program: Program, link: optional(UploadLink), clock: Clock },
    ({ config, program, link, clock }) => {
      const fetchUpload = link && createUploadFetcher(link, clock);
      return new ArtifactsHook({
        downloads: new Downloads({ program, settings: downloadSettings(config), fetchUpload }),
      });
    },
  );
  provide(bind(IsolationProbe), { program: Program, storage: optional(NodeStorage) }, ({ program, storage }) => ({
    findGaps: () => findGapsOf(program, storage?.allocRoot),
  }));
  bind(AllocationHook).toService(ArtifactsHook);
});
