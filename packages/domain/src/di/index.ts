import { ContainerModule, type ServiceIdentifier } from 'inversify';
import { checkJob, type CheckJobOptions as Options } from '../job/source-check/check-job.js';

/** `checkJob` with the bound options, which those of a call override. */
export type JobChecker = typeof checkJob;
export const JobChecker: ServiceIdentifier<JobChecker> = Symbol.for('@steppe/domain/JobChecker');

/** The settings of the server that jobs are checked for. The binding is optional. */
export type CheckJobOptions = Options;
export const CheckJobOptions: ServiceIdentifier<Options> = Symbol.for('@steppe/domain/CheckJobOptions');

/** Binds `JobChecker`. It uses inversify directly, because the domain model does not depend on `@steppe/runtime`. */
export const domainModule: ContainerModule = new ContainerModule(({ bind }) => {
  bind(JobChecker)
    .toDynamicValue((context): JobChecker => {
      const bound = context.get<Options>(CheckJobOptions, { optional: true });
      return (source, options) => checkJob(source, { ...bound, ...options });
    })
    .inSingletonScope();
});
