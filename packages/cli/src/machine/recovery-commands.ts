import type { ApiClient, Job } from '@steppe/api';
import { unlessMissing } from '@steppe/api/internal';
import { ingressSettingsOf } from '@steppe/apps/internal';
import { shellWord } from '@steppe/command-line';
import { INGRESS_JOB, parseAppVolume } from '@steppe/domain/internal';
import { oneLine } from '@steppe/values/internal';
import { BACKUPS_JOB } from '../backups/stored-secrets.js';

const flag = (name: string, value: string): string => ` -${name}=${shellWord(oneLine(value))}`;
const namespaceFlag = (namespace: string): string => (namespace === 'default' ? '' : flag('namespace', namespace));

export const isPinnedTo = (job: Job | undefined, nodeIds: readonly string[]): boolean =>
  job?.Stop === false && job.Constraints?.some(({ RTarget }) => nodeIds.includes(RTarget)) === true;

/** What brings back the apps, the ingress and the backups of nodes that are removed. Empty if they had none of these. */
export async function describeRecovery(client: ApiClient, lost: readonly string[]): Promise<string> {
  const [ingress, backups, nodes] = await Promise.all([
    unlessMissing(client.get('/v1/job/{id}', INGRESS_JOB)),
    unlessMissing(client.get('/v1/job/{id}', BACKUPS_JOB)),
    client.get('/v1/nodes'),
  ]);
  const live = nodes.filter(({ ID, Status }) => Status === 'ready' && !lost.includes(ID));
  const node = flag('node', live.length === 1 ? (live[0]?.Name ?? '') : 'NODE');
  // The command would add the namespace of its caller to those that the ingress serves.
  const [served = 'default'] = ingressSettingsOf(ingress)?.namespaces ?? [];
  const commands = [
    ...(await appCommands(client, lost, backups?.Stop === false)),
    ...(isPinnedTo(ingress, lost) ? [`steppe ingress enable${namespaceFlag(served)}${node}`] : []),
    ...(isPinnedTo(backups, lost) ? ['steppe backups enable'] : []),
  ];
  if (commands.length === 0) return '';
  return [
    `To bring back what a removed node had, ${live.length === 0 ? 'add a client, and then ' : ''}run:`,
    ...commands.map((command) => `      ${command}`),
    '',
  ].join('\n');
}

async function appCommands(client: ApiClient, lost: readonly string[], hasBackups: boolean): Promise<string[]> {
  const volumes = await client.get('/v1/volumes', { type: 'host', namespace: '*' });
  const commands: string[] = [];
  for (const { Name: id, Namespace: namespace } of (await unlessMissing(
    client.get('/v1/steppe/apps', { namespace: '*' }),
  )) ?? []) {
    const own = volumes.filter(
      ({ Name, Namespace, NodeID }) =>
        Namespace === namespace && lost.includes(NodeID) && parseAppVolume(Name)?.app === id,
    );
    const job = own.length === 0 ? undefined : await unlessMissing(client.get('/v1/job/{id}', { id, namespace }));
    const sources = job?.TaskGroups?.flatMap(({ Volumes }) => Object.values(Volumes ?? {}).map(({ Source }) => Source));
    const app = `${namespaceFlag(namespace)}${flag('name', id)}`;
    const restores = own
      .filter(({ Name }) => sources?.includes(Name))
      .map(({ Name }) => shellWord(oneLine(parseAppVolume(Name)?.name ?? '')))
      .map(
        (name) =>
          `steppe app volume restore${app} -new-volumes ${hasBackups ? `-backup=latest ${name}` : `${name} FILE`}`,
      );
    if (restores.length === 0) continue;
    commands.push(
      ...(job?.Stop === true ? restores : [`steppe app stop${app}`, ...restores, `steppe app start${app}`]),
    );
  }
  return commands;
}
