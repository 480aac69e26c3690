import type { ApiClient, Job } from '@steppe/api';
import { unlessMissing } from '@steppe/api/internal';
import { ingressSettingsOf } from '@steppe/apps/internal';
import { shellWord } from '@steppe/command-line';
import { INGRESS_JOB, parseAppVolume } from '@steppe/domain/internal';
import { NOTIFICATIONS } from '@steppe/operations/alerts/internal';
import { BACKUPS_JOB } from '@steppe/operations/backups/internal';
import { oneLine } from '@steppe/values/internal';

const flag = (name: string, value: string): string => ` -${name}=${shellWord(oneLine(value))}`;
/** The flag is printed even for `default`, because the environment or a `package.json` may name another namespace. */
const namespaceFlag = (namespace: string): string => flag('namespace', namespace);

export const isPinnedTo = (job: Job | undefined, nodeIds: readonly string[]): boolean =>
  job?.Stop === false && job.Constraints?.some(({ RTarget }) => nodeIds.includes(RTarget)) === true;

/**
 * Lists the commands that bring back the apps and built-in jobs of removed nodes. The text is empty if they had none.
 */
export async function describeRecovery(client: ApiClient, lost: readonly string[]): Promise<string> {
  const [ingress, backups, watcher, nodes] = await Promise.all([
    unlessMissing(client.get('/v1/job/{id}', INGRESS_JOB)),
    unlessMissing(client.get('/v1/job/{id}', BACKUPS_JOB)),
    unlessMissing(client.get('/v1/job/{id}', { id: NOTIFICATIONS, namespace: NOTIFICATIONS })),
    client.get('/v1/nodes'),
  ]);
  const live = nodes.filter(({ ID, Status }) => Status === 'ready' && !lost.includes(ID));
  const node = flag('node', live.length === 1 ? (live[0]?.Name ?? '') : 'NODE');
  // Without -namespace, `ingress enable` would add the caller's namespace to the served ones.
  const [served = 'default'] = ingressSettingsOf(ingress)?.namespaces ?? [];
  const commands = [
    ...(await appCommands(client, lost, backups?.Stop === false)),
    ...(isPinnedTo(ingress, lost) ? [`steppe ingress enable${namespaceFlag(served)}${node}`] : []),
    ...(isPinnedTo(backups, lost) ? ['steppe backups enable'] : []),
    ...(isPinnedTo(watcher, lost) ? [`steppe notifications enable${node}`] : []),
  ];
  if (commands.length === 0) return '';
  return [
    `To bring back what a removed node had, ${live.length === 0 ? 'add a client, and then ' : ''}run:`,
    ...commands.map((command) => `      ${command}`),
    '',
  ].join('\n');
}

async function appCommands(client: ApiClient, lost: readonly string[], hasBackups: boolean): Promise<string[]> {
  const restores = new Map<string, { readonly isStopped: boolean; readonly lines: readonly string[] }>();
  const volumes = await client.get('/v1/volumes', { type: 'host', namespace: '*' });
  for (const { Name, Namespace: namespace, NodeID } of volumes) {
    const { app: id, name = '' } = parseAppVolume(Name) ?? {};
    if (id === undefined || !lost.includes(NodeID)) continue;
    const job = await unlessMissing(client.get('/v1/job/{id}', { id, namespace }));
    if (job?.TaskGroups?.some(({ Volumes }) => Volumes?.[Name] !== undefined) !== true) continue;
    const app = `${namespaceFlag(namespace)}${flag('name', id)}`;
    const source = hasBackups ? `-backup=latest ${shellWord(oneLine(name))}` : `${shellWord(oneLine(name))} FILE`;
    const lines = [...(restores.get(app)?.lines ?? []), `steppe app volume restore${app} -new-volumes ${source}`];
    restores.set(app, { isStopped: job.Stop, lines });
  }
  return [...restores].flatMap(([app, { isStopped, lines }]) =>
    isStopped ? lines : [`steppe app stop${app}`, ...lines, `steppe app start${app}`],
  );
}
