import { apiError, ContainerModule, defineExtension, defineRoute, HttpRouteContribution } from '@steppe/extension';
import { injectable, injectOptional, JobReader, json, shapes } from '@steppe/extension';

@injectable()
class CpuRoutes implements HttpRouteContribution {
  // A worker has no reader. It only forwards the route.
  constructor(@injectOptional(JobReader) private readonly reader?: JobReader) {}

  readonly routes = [
    defineRoute({
      path: '/v1/acme/cpu',
      methods: ['GET'],
      summary: 'Lists the MHz that each job asks for.',
      // The reader checks no permissions, and this route shows all namespaces.
      acl: { requires: ['Mgmt'], tokenErrors: 'plain' },
      answeredBy: { kind: 'leader' },
      describes: {
        reply: shapes.listOf(shapes.objectOf({ Namespace: shapes.TEXT, ID: shapes.TEXT, CPU: shapes.INTEGER })),
      },
      handle: () => json(this.#usage()),
    }),
  ];

  #usage(): readonly object[] {
    if (this.reader === undefined) throw apiError('SERVER_ONLY');
    return this.reader.jobs('*').map(({ namespace, id, taskGroups }) => {
      const sizes = taskGroups.flatMap(({ count, tasks }) => tasks.map(({ resources }) => count * resources.cpu));
      return { Namespace: namespace, ID: id, CPU: sizes.reduce((sum, size) => sum + size, 0) };
    });
  }
}

export default defineExtension({
  setup: () => new ContainerModule(({ bind }) => void bind(HttpRouteContribution).to(CpuRoutes)),
});
