import { AgentIdentity } from '@steppe/agent-core/di';
import { isAuthoritative } from '@steppe/agent-core/internal';
import { AgentConfig } from '@steppe/config/di';
import { AclResource } from '@steppe/extension';
import { JobAdmissions, loadRegionImports, StateReads } from '@steppe/region/internal';
import { Clock, many, provide, Random } from '@steppe/runtime/di';
import { StateStore } from '@steppe/state/di';
import { msToNanoseconds } from '@steppe/values';
import { ContainerModule } from 'inversify';
import { JobSettings } from '../shared/tokens.js';
import { IMPORT_API } from './contract.js';
import { ImportHandlers } from './handlers.js';

export const importModule = new ContainerModule(({ bind }) => {
  provide(
    bind(IMPORT_API.handlers),
    {
      config: AgentConfig,
      identity: AgentIdentity,
      jobs: JobSettings,
      resources: many(AclResource),
      reads: StateReads,
      state: StateStore,
      admissions: JobAdmissions,
      clock: Clock,
      random: Random,
    },
    ({ config, identity, jobs, resources, reads, ...deps }) => {
      const { acl, server } = config;
      const options = {
        jobs,
        resources,
        aclEnabled: acl.enabled === true,
        limits: {
          minTtlNs: msToNanoseconds(acl.tokenMinExpirationTtlMs),
          maxTtlNs: msToNanoseconds(acl.tokenMaxExpirationTtlMs),
        },
        authoritativeRegion: isAuthoritative(config, identity) ? undefined : server.authoritativeRegion,
      };
      return new ImportHandlers({ reads, clock: deps.clock, imports: () => loadRegionImports(options, deps) });
    },
  );
});
