import type { AgentConfig } from '@steppe/config';

/** The identity of this agent, which does not change while it runs. */
export interface AgentIdentity {
  /** `name` in the configuration, or else the host name. */
  readonly nodeName: string;
  readonly region: string;
  readonly datacenter: string;
  /** Server UUID; `undefined` without the server role. */
  readonly serverId: string | undefined;
  readonly roles: { readonly server: boolean; readonly client: boolean };
}

/** Gossip name of a server: `<node name>.<region>`. */
export function memberName({ nodeName, region }: Pick<AgentIdentity, 'nodeName' | 'region'>): string {
  return `${nodeName}.${region}`;
}

/** Whether this region owns the objects that all regions share. */
export function isAuthoritative(
  { server: { authoritativeRegion } }: Pick<AgentConfig, 'server'>,
  { region }: Pick<AgentIdentity, 'region'>,
): boolean {
  return authoritativeRegion === '' || authoritativeRegion === region;
}
