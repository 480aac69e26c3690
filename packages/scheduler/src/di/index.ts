export { schedulerModule } from './module.js';
export {
  BatchScheduler,
  DefaultWorkerPool,
  EvalBroker,
  EvalSource,
  JobGcInterval,
  PlannerBackend,
  PlanRejections,
  RegionScheduling,
  SchedulerContribution,
  SchedulingStore,
  ServiceScheduler,
  SysbatchScheduler,
  SystemScheduler,
  WorkerPool,
  WorkerPoolOptions,
} from './tokens.js';
