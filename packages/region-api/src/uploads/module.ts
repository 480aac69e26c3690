import { serverDir } from '@steppe/agent-core/internal';
import { AgentConfig } from '@steppe/config/di';
import { StateReads, UploadCollector, UploadFiles, UploadRegistry, UploadReplica } from '@steppe/region/internal';
import { Clock, MetricSource, namedLogger, provide, Startable } from '@steppe/runtime/di';
import { Leadership, StateStore } from '@steppe/state/di';
import { ContainerModule } from 'inversify';
import { join } from 'node:path';
import { UploadPeers } from '../shared/tokens.js';
import { UPLOADS_API } from './contract.js';
import { UploadHandlers } from './handlers.js';

export const uploadsModule = new ContainerModule(({ bind }) => {
  const common = { state: StateStore, clock: Clock, logger: namedLogger('nomad.uploads') };
  provide(bind(UploadFiles), { config: AgentConfig }, ({ config }) => {
    const directory = serverDir(config);
    return new UploadFiles(directory && join(directory, 'uploads'));
  });
  provide(
    bind(UploadReplica),
    { ...common, files: UploadFiles, peers: UploadPeers },
    (deps) => new UploadReplica(deps),
  );
  bind(Startable).toService(UploadReplica);
  bind(MetricSource).toService(UploadReplica);
  provide(
    bind(UploadCollector),
    { ...common, config: AgentConfig, leadership: Leadership },
    ({ config: { server }, ...deps }) =>
      new UploadCollector({ intervalMs: server.jobGcIntervalMs, thresholdMs: server.jobGcThresholdMs }, deps),
  );
  bind(Startable).toService(UploadCollector);
  provide(
    bind(UploadRegistry),
    {
      ...common,
      config: AgentConfig,
      files: UploadFiles,
      replica: UploadReplica,
      collector: UploadCollector,
      peers: UploadPeers,
    },
    ({ config, ...deps }) => new UploadRegistry(config.server.uploads, deps),
  );
  provide(
    bind(UPLOADS_API.handlers),
    { registry: UploadRegistry, replica: UploadReplica, reads: StateReads },
    (deps) => new UploadHandlers(deps),
  );
});
