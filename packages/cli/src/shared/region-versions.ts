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

/** The versions of Steppe that the servers and the nodes of a region run, as far as the token may know. */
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

/** A line for each of the first agents that are too old, with the step to take; empty if there is none. */
export function describeOutdated(agents: readonly AgentVersion[]): string {
  const refusals = new Set(
    agents.flatMap(({ role, name, version }) => versionRefusal(`The ${role} ${name}`, version) ?? []),
  );
  const lines = [...refusals].slice(0, MAX_REFUSALS).map((refusal) => `${oneLine(refusal)}.\n`);
  const more = refusals.size - lines.length;
  return `${lines.join('')}${more > 0 ? `So do ${more} more agents.\n` : ''}`;
}
