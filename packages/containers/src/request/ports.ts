import type { AllocContext } from '@steppe/client';
import type { AllocatedPort } from '@steppe/domain';
import { startRefused } from '../errors.js';

export interface PublishedPorts {
  /** Empty objects by `<port>/<protocol>`, the form that engines expect. */
  readonly exposed: Readonly<Record<string, object>>;
  readonly bindings: Readonly<Record<string, readonly PortBinding[]>>;
  /** Port in the container by label. */
  readonly inContainer: Readonly<Record<string, number>>;
}

interface PortBinding {
  readonly HostIp?: string;
  readonly HostPort: string;
}

const PROTOCOLS = ['tcp', 'udp'];

/** Publishes ports on the node for TCP and UDP. Ports with the same number in the container share one entry. */
export function publish(ports: readonly AllocatedPort[]): PublishedPorts {
  const bindings: Record<string, PortBinding[]> = {};
  for (const { value, to, hostIp } of ports) {
    for (const protocol of PROTOCOLS) {
      const key = `${to > 0 ? to : value}/${protocol}`;
      (bindings[key] ??= []).push({ ...(hostIp === '' ? {} : { HostIp: hostIp }), HostPort: `${value}` });
    }
  }
  return {
    exposed: Object.fromEntries(Object.keys(bindings).map((key) => [key, {}])),
    bindings,
    inContainer: Object.fromEntries(ports.map(({ label, value, to }) => [label, to > 0 ? to : value])),
  };
}

/**
 * Selects the ports that a task publishes: those of the group that it lists, or all ports of its legacy task-level
 * network.
 * @throws DRIVER_START_REFUSED for an unknown label, and for a port map without a task-level network
 */
export function portsToPublish(
  { ports, portMap }: { readonly ports: readonly string[]; readonly portMap: Readonly<Record<string, string>> },
  { ports: ofGroup, taskPorts = [] }: Pick<AllocContext, 'ports' | 'taskPorts'>,
): readonly AllocatedPort[] {
  if (Object.keys(portMap).length > 0 && taskPorts.length === 0) {
    throw startRefused("'port_map' cannot map group network ports, use 'ports' instead");
  }
  const listed = ports.map((label) => {
    const port = [...ofGroup, ...taskPorts].find((each) => each.label === label);
    if (port === undefined) throw startRefused(`Port ${JSON.stringify(label)} not found, check network block`);
    return port;
  });
  const own = taskPorts.map((port) => ({ ...port, to: Number(portMap[port.label] ?? port.to) }));
  return [...listed.filter(({ label }) => !own.some((port) => port.label === label)), ...own];
}
