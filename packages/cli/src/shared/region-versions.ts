import type { ApiClient } from '@steppe/api';
import { unlessDenied, unlessMissing } from '@steppe/api/internal';
import { steppeVersionIn, versionRefusal } from '@steppe/domain/internal';
import { oneLine } from '@steppe/values/internal';

export interface AgentVersion {
  readonly role: 'server' | 'client';
  readonly name: string;
  readonly version: string;
}

const MAX_REFUSALS = 10;

/** Reads the versions of Steppe on the servers and nodes of a region, as far as the token may see them. */
export async function readVersions(client: ApiClient, signal?: AbortSignal): Promise<readonly AgentVersion[]> {
  const options = signal && { signal };
  const { Members = [], ServerRegion } =
    (await client.get('/v1/agent/members', {}, options).catch(() => undefined)) ?? {};
  const nodes = (await unlessDenied(unlessMissing(client.get('/v1/nodes', {}, options)))) ?? [];
  const agent = (role: AgentVersion['role'], name: string, build: string | undefined): readonly AgentVersion[] => {
    const version = steppeVersionIn(build);
    return version === undefined ? [] : [{ role, name, version }];
  };
  return [
    ...Members.filter(({ Status, Tags }) => Status === 'alive' && Tags?.['region'] === ServerRegion).flatMap(
      ({ Name, Tags }) => agent('server', Name.replace(/\.[^.]*$/, ''), Tags?.['build']),
    ),
    ...nodes.filter(({ Status }) => Status !== 'down').flatMap(({ Name, Version }) => agent('client', Name, Version)),
  ];
}

/** Describes the agents that are too old, with one line each, up to a limit. The text is empty if there are none. */
export function describeOutdated(agents: readonly AgentVersion[]): string {
  const refusals = new Set(
    agents.flatMap(({ role, name, version }) => versionRefusal(`The ${role} ${name}`, version) ?? []),
  );
  const lines = [...refusals].slice(0, MAX_REFUSALS).map((refusal) => `${oneLine(refusal)}.\n`);
  const more = refusals.size - lines.length;
  return `${lines.join('')}${more > 0 ? `So do ${more} more agents.\n` : ''}`;
}
