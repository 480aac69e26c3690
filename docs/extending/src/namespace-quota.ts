import {
  ContainerModule,
  defineExtension,
  JobAdmission,
  type AdmissionContext,
  type AdmissionRequest,
  type AdmittedJob,
} from '@steppe/extension';

/** Memory that a job reserves, in MB. Periodic and parameterized jobs count through their children. */
function memoryOf(job: AdmittedJob): number {
  if (job.stop || job.periodic?.enabled || (job.parameterized && !job.dispatched)) return 0;
  const sizes = job.taskGroups.flatMap(({ count, tasks }) => tasks.map(({ resources }) => count * resources.memoryMb));
  return sizes.reduce((sum, size) => sum + size, 0);
}

/** Limits the memory of a namespace to its metadata `quota_mb`. */
function admit({ job, stored, namespace }: AdmissionRequest, { reader }: AdmissionContext) {
  if (namespace.meta['quota_mb'] === undefined) return undefined;
  const quota = Number(namespace.meta['quota_mb']);
  if (Number.isNaN(quota)) throw new Error(`quota_mb of namespace ${namespace.name} is not a number`);
  if (job.type.startsWith('sys')) return { refusals: ['a job that runs on every node cannot have a quota'] };
  const active = reader.jobs(namespace.name).filter(({ type, status }) => type === 'service' || status !== 'dead');
  const total = [job, ...active.filter(({ id }) => id !== job.id)].reduce((sum, each) => sum + memoryOf(each), 0);
  const isShrinking = stored?.type === 'service' && memoryOf(job) <= memoryOf(stored);
  return total <= quota || isShrinking
    ? undefined
    : { refusals: [`${total} MB would exceed the quota of ${quota} MB`] };
}

export default defineExtension({
  setup: () =>
    new ContainerModule(({ bind }) => {
      bind(JobAdmission).toConstantValue({ name: 'namespace-quota', admit });
    }),
});
