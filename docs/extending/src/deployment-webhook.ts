import { ContainerModule, defineExtension, EventSubscriber } from '@steppe/extension';

export default defineExtension({
  setup: ({ config: { url } }) => {
    if (typeof url !== 'string' || !URL.canParse(url)) throw new Error('url must be the URL of the webhook');
    const webhook: EventSubscriber<'Deployment'> = {
      name: 'deployment-webhook',
      topics: ['Deployment'],
      handle: async ({ Payload: { Deployment } }, { signal }) => {
        const { ID, Namespace, JobID, Status, StatusDescription } = Deployment;
        if (Status !== 'failed') return;
        const response = await fetch(url, {
          method: 'POST',
          // An event can arrive twice.
          headers: { 'Content-Type': 'application/json', 'Idempotency-Key': ID },
          body: JSON.stringify({ text: `Deployment of ${Namespace}/${JobID}: ${StatusDescription}` }),
          signal,
        });
        await response.body?.cancel();
        if (!response.ok) throw new Error(`the webhook answered ${response.status}`);
      },
    };
    return new ContainerModule(({ bind }) => {
      bind(EventSubscriber).toConstantValue(webhook);
    });
  },
});
