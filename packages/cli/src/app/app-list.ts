import { listApps, namespaceOf } from '@steppe/apps/internal';
import { oneLine, withErrorPrefix } from '@steppe/values/internal';
import { formatTable } from '../format/columns.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand } from '../shared/command.js';
import { findProject } from './find-app.js';

export const appList = defineCommand({
  flags: { ...CLIENT_FLAGS, json: { kind: 'bool', usage: 'print JSON' } },
  takes: '',
  help: 'Lists the apps of a namespace, by default that of the project, or of all with -namespace=*, with their health and the release that serves.',
  run: async ({ flags: given, io }) => {
    const project = given.namespace ? undefined : findProject();
    const chosen = project && namespaceOf(project);
    const flags = { ...given, ...(chosen !== undefined && { namespace: chosen }) };
    const client = createCommandClient({ flags, io });
    const apps = await withErrorPrefix('Error listing the apps: ', () => listApps(client));
    const table = formatTable(
      ['Name', 'Namespace', 'Health', 'Release', 'Domains'],
      apps.map((app) => [
        app.Name,
        app.Namespace,
        app.Health,
        `${app.Serving ?? '-'}`,
        oneLine(app.Domains.join(', ')) || '-',
      ]),
    );
    const none =
      client.namespace === '*'
        ? 'No apps'
        : `No apps in the namespace "${client.namespace}". -namespace="*" lists all.`;
    io.writeOut(`${flags.json === true ? JSON.stringify(apps, null, 4) : table || none}\n`);
    return 0;
  },
});
