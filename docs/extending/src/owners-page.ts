import { ConsoleEntry, ContainerModule, defineExtension } from '@steppe/extension';

// Runs in the browser. Keep a larger page in a file: `page: { file: new URL('page.js', import.meta.url) }`.
const source = `export default async ({ element, client, signal }) => {
  const list = element.appendChild(document.createElement('ul'));
  for await (const jobs of client.watch('/v1/jobs', { meta: true }, { signal })) {
    list.replaceChildren();
    for (const { ID, Namespace, Meta } of jobs) {
      const href = 'jobs/' + encodeURIComponent(ID) + '@' + Namespace;
      const link = Object.assign(document.createElement('a'), { href, textContent: ID });
      list.appendChild(document.createElement('li')).append(link, ': ', Meta?.owner ?? 'nobody');
    }
  }
};`;

export default defineExtension({
  setup: ({ config }) =>
    new ContainerModule(({ bind }) => {
      bind(ConsoleEntry).toConstantValue({ name: 'owners', title: 'Owners', group: 'Work', page: { source } });
      const url = String(config['runbooks']);
      bind(ConsoleEntry).toConstantValue({ name: 'runbooks', title: 'Runbooks', url, requires: 'OperatorRead' });
    }),
});
