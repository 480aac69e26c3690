import { ContainerModule, MetricSink } from '@steppe/extension';

/** Posts the agent's metrics to a web service, as JSON. */
export const metricsWebhookModule = (url: string): ContainerModule =>
  new ContainerModule(({ bind }) => {
    bind(MetricSink).toConstantValue({
      name: 'webhook',
      write: async (points, { signal }) => {
        const { ok, status } = await fetch(url, { method: 'POST', body: JSON.stringify(points), signal });
        if (!ok) throw new Error(`the service answered ${status}`);
      },
    });
  });
