import type { AgentAddresses } from '@steppe/agent-core';
import type { AgentConfig } from '@steppe/config';
import type { ConsulSettings } from '@steppe/config/internal';
import type { Member } from '@steppe/domain';
import { joinHostPort, unbracketHost } from '@steppe/values/internal';
import { createHash } from 'node:crypto';
import { idPrefix, REGION_KEY, type PortTag, type Role } from '../agent-names.js';

/** Facts that only a started agent knows. */
interface StartedAgent {
  readonly hasHttpListener: boolean;
  /** `undefined` without the client role. */
  readonly nodeId: string | undefined;
  /** `undefined` without the server role. */
  readonly server:
    | {
        readonly id: string;
        readonly addresses: Pick<AgentAddresses, 'rpcHost' | 'rpcPort'>;
        readonly member: Pick<Member, 'address' | 'port'>;
      }
    | undefined;
}

export interface AdvertisedAgent {
  readonly config: AgentConfig;
  readonly settings: ConsulSettings;
  readonly agent: StartedAgent;
}

interface AgentCheck {
  readonly CheckID: string;
  readonly Name: string;
  readonly Interval: string;
  readonly Timeout: string;
  readonly TCP?: string;
  readonly HTTP?: string;
  readonly TLSSkipVerify?: true;
  readonly FailuresBeforeWarning?: number;
  readonly FailuresBeforeCritical?: number;
}

/** The body of `PUT /v1/agent/service/register`. */
export interface AgentService {
  readonly ID: string;
  readonly Name: string;
  readonly Tags: readonly string[];
  readonly Address: string;
  readonly Port: number;
  readonly Meta: Readonly<Record<string, string>>;
  readonly Checks: readonly [AgentCheck];
}

interface Endpoint {
  readonly host: string;
  readonly port: number;
}

interface AgentPort {
  readonly tag: PortTag;
  readonly advertised: Endpoint;
  readonly check: Omit<AgentCheck, 'CheckID' | 'Interval'>;
}

/** One service for each port of each role, with the names, tags and checks that Nomad gives them. */
export function agentServices(advertised: AdvertisedAgent): readonly AgentService[] {
  const { nodeId, server } = advertised.agent;
  const of = (role: Role, id: string, ports: readonly AgentPort[]): readonly AgentService[] =>
    [...httpPorts(role, advertised), ...ports].map((port) =>
      serviceOf(`${ownerId(role, id)}-${port.tag}`, role, port, advertised),
    );
  return [
    ...(server === undefined ? [] : of('server', server.id, serverPorts(server, advertised))),
    ...(nodeId === undefined ? [] : of('client', nodeId, [])),
  ];
}

/** The part of a service's id that all ports of one agent and role share. */
export const ownerOf = (serviceId: string): string => serviceId.replace(/-(?:http|rpc|serf)$/, '');

/** Differs from Nomad: ids do not depend on the settings, so a changed service replaces its predecessor. */
const ownerId = (role: Role, id: string): string =>
  `${idPrefix(role)}${createHash('sha256').update(id).digest('hex').slice(0, 32)}`;

function serviceOf(
  id: string,
  role: Role,
  { tag, advertised, check }: AgentPort,
  { config, settings }: AdvertisedAgent,
): AgentService {
  return {
    ID: id,
    Name: settings[`${role}ServiceName`],
    Tags: [...new Set([tag, ...settings.tags])],
    Address: advertised.host,
    Port: advertised.port,
    Meta: { 'external-source': 'nomad', [REGION_KEY]: config.region },
    // Not `_nomad-check-`: client agents of earlier releases remove such checks unless they belong to their tasks.
    Checks: [{ CheckID: `${id}-check`, Interval: '10s', ...check }],
  };
}

function serverPorts(
  { addresses, member }: NonNullable<StartedAgent['server']>,
  advertised: AdvertisedAgent,
): readonly AgentPort[] {
  const { serverRpcCheckName, serverSerfCheckName } = advertised.settings;
  const port = (tag: PortTag, Name: string, at: Endpoint): AgentPort => ({
    tag,
    advertised: at,
    check: { Name, Timeout: '3s', TCP: checkedAddress(tag, at, advertised) },
  });
  return [
    port('rpc', serverRpcCheckName, { host: addresses.rpcHost, port: addresses.rpcPort }),
    port('serf', serverSerfCheckName, { host: member.address, port: member.port }),
  ];
}

/** None if the agent has no HTTP address that others could use. */
function httpPorts(role: Role, advertised: AdvertisedAgent): readonly AgentPort[] {
  const { agent, config, settings } = advertised;
  const [, host = '', port = '0'] = /^\[?(.*?)\]?:(\d+)$/.exec(config.advertise.http) ?? [];
  const at = { host, port: Number(port) };
  if (!agent.hasHttpListener || at.port === 0) return [];
  const [warning, critical] = [settings[`${role}FailuresBeforeWarning`], settings[`${role}FailuresBeforeCritical`]];
  const check = {
    Name: settings[`${role}HttpCheckName`],
    Timeout: '5s',
    ...httpProbe(role, checkedAddress('http', at, advertised), config.tls),
    ...(warning > 0 && { FailuresBeforeWarning: warning }),
    ...(critical > 0 && { FailuresBeforeCritical: critical }),
  };
  return [{ tag: 'http', advertised: at, check }];
}

function httpProbe(
  role: Role,
  address: string,
  tls: AgentConfig['tls'],
): Pick<AgentCheck, 'TCP' | 'HTTP' | 'TLSSkipVerify'> {
  const target = `${address}/v1/agent/health?type=${role}`;
  if (!tls.http) return { HTTP: `http://${target}` };
  // Consul has no certificate of the cluster. Differs from Nomad, which then registers no check, so a dead agent passes.
  return tls.verifyHttpsClient ? { TCP: address } : { HTTP: `https://${target}`, TLSSkipVerify: true };
}

const LOOPBACK_OF: ReadonlyMap<string, string> = new Map([
  ['0.0.0.0', '127.0.0.1'],
  ['::', '::1'],
]);

function checkedAddress(tag: PortTag, advertised: Endpoint, { config, settings }: AdvertisedAgent): string {
  if (settings.checksUseAdvertise) return joinHostPort(advertised.host, advertised.port);
  const [first = ''] = config.addresses[tag].split(/\s+/);
  const bound = unbracketHost(first);
  return joinHostPort(LOOPBACK_OF.get(bound) ?? bound, config.ports[tag] || advertised.port);
}
