import { memberName } from '@steppe/agent-core/internal';
import { AgentIdentity } from '@steppe/agent-core/di';
import { AgentConfig } from '@steppe/config/di';
import type { SchedulerConfiguration } from '@steppe/domain';
import { DEFAULT_SCHEDULER_CONFIGURATION } from '@steppe/domain/internal';
import { ForcedGc, RegionRules, SchedulerSettings, StateReads, UploadCollector } from '@steppe/region/internal';
import { Clock, namedLogger, provide, Random, Startable } from '@steppe/runtime/di';
import { EvalBroker, WorkerPool } from '@steppe/scheduler/di';
import { Leadership, StateStore } from '@steppe/state/di';
import { ContainerModule } from 'inversify';
import { SCHEDULERS_API } from './contract.js';
import { SchedulerHandlers } from './handlers.js';

export const schedulersModule = new ContainerModule(({ bind }) => {
  provide(
    bind(SchedulerSettings),
    { config: AgentConfig, state: StateStore, leadership: Leadership, clock: Clock, logger: namedLogger('nomad') },
    ({ config: { server }, ...deps }) =>
      new SchedulerSettings({ initial: initialSettings(server.defaultSchedulerConfig) }, deps),
  );
  bind(Startable).toService(SchedulerSettings);
  provide(bind(ForcedGc), { broker: EvalBroker, state: StateStore, random: Random }, (deps) => new ForcedGc(deps));
  provide(
    bind(SCHEDULERS_API.handlers),
    {
      identity: AgentIdentity,
      pool: WorkerPool,
      reads: StateReads,
      settings: SchedulerSettings,
      rules: RegionRules,
      gc: ForcedGc,
      uploads: UploadCollector,
    },
    ({ identity, ...deps }) => new SchedulerHandlers({ serverName: memberName(identity), ...deps }),
  );
});

function initialSettings({
  schedulerAlgorithm,
  memoryOversubscriptionEnabled,
  rejectJobRegistration,
  pauseEvalBroker,
  nodeLimitForFeasibilityChecks,
  preemptionConfig,
}: AgentConfig['server']['defaultSchedulerConfig']): SchedulerConfiguration {
  return {
    ...DEFAULT_SCHEDULER_CONFIGURATION,
    algorithm: schedulerAlgorithm,
    memoryOversubscription: memoryOversubscriptionEnabled,
    rejectJobRegistration,
    pauseEvalBroker,
    nodeLimitForFeasibilityChecks,
    preemption: {
      system: preemptionConfig.systemSchedulerEnabled,
      sysbatch: preemptionConfig.sysbatchSchedulerEnabled,
      batch: preemptionConfig.batchSchedulerEnabled,
      service: preemptionConfig.serviceSchedulerEnabled,
    },
  };
}
