import { CertificateIssuer, Reloader } from '@steppe/agent-core/internal';
import { Membership } from '@steppe/gossip/di';
import { LAST_BACKUP, LastBackup } from '@steppe/region/internal';
import { Clock, MetricSource, provide } from '@steppe/runtime/di';
import { Leadership, StateOptions, StateStore, StateTable } from '@steppe/state/di';
import { ContainerModule } from 'inversify';
import { JoinEndpoints } from '../join/join-endpoints.js';
import { BACKUPS_API } from './contract.js';
import { BackupHandlers } from './handlers.js';

export const backupsModule = new ContainerModule(({ bind }) => {
  bind(StateTable).toConstantValue(LAST_BACKUP);
  provide(
    bind(LastBackup),
    { state: StateStore, leadership: Leadership, clock: Clock },
    (deps) => new LastBackup(deps),
  );
  bind(MetricSource).toService(LastBackup);
  provide(
    bind(BACKUPS_API.handlers),
    {
      reloader: Reloader,
      issuer: CertificateIssuer,
      membership: Membership,
      endpoints: JoinEndpoints,
      storage: StateOptions,
      state: StateStore,
      lastBackup: LastBackup,
    },
    ({ reloader, ...deps }) => new BackupHandlers({ ...deps, config: () => reloader.config }),
  );
});
