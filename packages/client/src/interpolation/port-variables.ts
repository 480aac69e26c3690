import type { AllocatedPort, Allocation } from '@steppe/domain';
import { portsOfNetworks } from '@steppe/domain/internal';
import { joinHostPort } from '@steppe/values/internal';

/** The interface of a group in its own network. */
export const GROUP_INTERFACE = 'eth0';

interface PortContext {
  readonly task: string;
  readonly groupAddress: string;
  readonly groupInterface?: string | undefined;
}

/**
 * Variables for the ports of an allocation, by label as the job writes it.
 * @param groupAddress - address of the group in its own network; empty if it has none
 */
export function portVariables(
  { allocatedResources }: Allocation,
  { task, groupAddress, groupInterface = GROUP_INTERFACE }: PortContext,
): Readonly<Record<string, string>> {
  const { tasks = {}, shared } = allocatedResources ?? {};
  const ofGroup = (shared?.ports ?? []).map((port) => groupPort(port, groupAddress, groupInterface));
  const ofTasks = Object.entries(tasks).flatMap(([name, { networks }]) =>
    portsOfNetworks(networks).map((port) => (name === task ? ownPort(port) : portOfOther(name, port))),
  );
  return Object.assign({}, ...ofTasks, ...ofGroup) as Readonly<Record<string, string>>;
}

function groupPort(
  port: AllocatedPort,
  groupAddress: string,
  groupInterface: string,
): Readonly<Record<string, string>> {
  const { label, value, hostIp } = port;
  const inTask = `${port.to > 0 ? port.to : value}`;
  const address = joinHostPort(hostIp, value);
  return {
    [`NOMAD_PORT_${label}`]: inTask,
    [`NOMAD_HOST_PORT_${label}`]: `${value}`,
    [`NOMAD_IP_${label}`]: hostIp,
    [`NOMAD_HOST_IP_${label}`]: hostIp,
    [`NOMAD_ADDR_${label}`]: address,
    [`NOMAD_HOST_ADDR_${label}`]: address,
    [`NOMAD_ALLOC_PORT_${label}`]: inTask,
    ...(groupAddress !== '' && {
      [`NOMAD_ALLOC_INTERFACE_${label}`]: groupInterface,
      [`NOMAD_ALLOC_IP_${label}`]: groupAddress,
      [`NOMAD_ALLOC_ADDR_${label}`]: joinHostPort(groupAddress, inTask),
    }),
  };
}

/** A port of a task-level network, which old jobs use. */
function ownPort({ label, value, hostIp }: AllocatedPort): Readonly<Record<string, string>> {
  return {
    [`NOMAD_PORT_${label}`]: `${value}`,
    [`NOMAD_HOST_PORT_${label}`]: `${value}`,
    [`NOMAD_IP_${label}`]: hostIp,
    [`NOMAD_ADDR_${label}`]: joinHostPort(hostIp, value),
    [`NOMAD_${hostIp.includes(':') ? 'IPv6' : 'IPv4'}_${label}`]: hostIp,
  };
}

function portOfOther(task: string, { label, value, hostIp }: AllocatedPort): Readonly<Record<string, string>> {
  const name = `${task}_${label}`;
  return {
    [`NOMAD_PORT_${name}`]: `${value}`,
    [`NOMAD_IP_${name}`]: hostIp,
    [`NOMAD_ADDR_${name}`]: joinHostPort(hostIp, value),
  };
}
