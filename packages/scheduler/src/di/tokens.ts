import { token } from '@steppe/runtime/di';
import type * as core from '../index.js';
import type * as pool from '../pool/index.js';

// These tokens are symbols too. They have the type of a constructor, because only that lets an expression such as
// `WorkPool<Payload, Result>` take type arguments.
export type WorkPool<Payload = unknown, Result = unknown> = pool.WorkPool<Payload, Result>;
/** The result of `createWorkPool`. `WorkPool<Payload, Result>` is the same token with these types. */
export const WorkPool = token('@steppe/scheduler/WorkPool') as abstract new <Payload, Result>() => WorkPool<
  Payload,
  Result
>;

/** The built-in work pool, for wrapping. */
export const DefaultWorkPool = token('@steppe/scheduler/DefaultWorkPool') as typeof WorkPool;

export type WorkPoolOptions<Payload = unknown, Result = unknown> = pool.WorkPoolOptions<Payload, Result>;
export const WorkPoolOptions = token('@steppe/scheduler/WorkPoolOptions') as abstract new <
  Payload,
  Result,
>() => WorkPoolOptions<Payload, Result>;

/** Queue of evaluations waiting for workers, on the leader. */
export type EvalBroker = core.EvalBroker;
export const EvalBroker = token<core.EvalBroker>('@steppe/scheduler/EvalBroker');

/** Source of evaluations for workers; bound by the application. Defaults to this process's own broker. */
export type EvalSource = core.EvalSource;
export const EvalSource = token<core.EvalSource>('@steppe/scheduler/EvalSource');

/** The region's state; bound by the application. Without it there is no {@link RegionScheduling}. */
export type SchedulingStore = core.SchedulingStore;
export const SchedulingStore = token<core.SchedulingStore>('@steppe/scheduler/SchedulingStore');

/** Receives nodes that reject plans; bound by the application, optional. */
export type PlanRejections = core.PlanRejections;
export const PlanRejections = token<core.PlanRejections>('@steppe/scheduler/PlanRejections');

/** Interval of job garbage collection, in milliseconds; bound by the application, optional. */
export const JobGcInterval = token<number>('@steppe/scheduler/JobGcInterval');

/** Scheduling duties of a server that may lead. */
export type RegionScheduling = core.RegionScheduling;
export const RegionScheduling = token<core.RegionScheduling>('@steppe/scheduler/RegionScheduling');

/** Workers' access to the state and the leader; bound by the application. Without it, workers nack every evaluation. */
export type PlannerBackend = core.PlannerBackend;
export const PlannerBackend = token<core.PlannerBackend>('@steppe/scheduler/PlannerBackend');

/** Contribution point: schedulers by evaluation type. */
export type SchedulerContribution = core.SchedulerContribution;
export const SchedulerContribution = token<core.SchedulerContribution>('@steppe/scheduler/SchedulerContribution');

/** The built-in schedulers, for replacement or wrapping. */
export const ServiceScheduler = token<core.SchedulerContribution>('@steppe/scheduler/ServiceScheduler');
export const BatchScheduler = token<core.SchedulerContribution>('@steppe/scheduler/BatchScheduler');
export const SystemScheduler = token<core.SchedulerContribution>('@steppe/scheduler/SystemScheduler');
export const SysbatchScheduler = token<core.SchedulerContribution>('@steppe/scheduler/SysbatchScheduler');

export type WorkerPool = core.WorkerPool;
export const WorkerPool = token<core.WorkerPool>('@steppe/scheduler/WorkerPool');

/** The built-in pool, for wrapping. */
export const DefaultWorkerPool = token<core.WorkerPoolImpl>('@steppe/scheduler/DefaultWorkerPool');

export type WorkerPoolOptions = core.WorkerPoolOptions;
export const WorkerPoolOptions = token<core.WorkerPoolOptions>('@steppe/scheduler/WorkerPoolOptions');
