import { ContainerModule, defineExtension, JobAdmission } from '@steppe/extension';

export default defineExtension({
  setup: ({ config: { registries } }) => {
    if (!Array.isArray(registries)) throw new Error('registries must be a list of host names');
    const isAllowed = (image: string): boolean => registries.some((host) => image.startsWith(`${host}/`));
    const rule: JobAdmission = {
      name: 'registry-policy',
      admit: ({ job }) => {
        const tasks = job.taskGroups.flatMap((group) => group.tasks);
        const images = tasks.flatMap((task) => task.config['image'] ?? []).map(String);
        return {
          refusals: images
            .filter((image) => !isAllowed(image))
            .map((image) => `image ${image} is not from ${registries.join(' or ')}`),
          warnings: images.filter((image) => image.endsWith(':latest')).map((image) => `image ${image} is not pinned`),
          job: { ...job, meta: { ...job.meta, policy: 'registries' } },
        };
      },
    };
    return new ContainerModule(({ bind }) => {
      bind(JobAdmission).toConstantValue(rule);
    });
  },
});
