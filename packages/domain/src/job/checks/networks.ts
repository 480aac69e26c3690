import { compareBytes, goQuote } from '@steppe/values';
import type { JobNetwork, Port } from '../resources.js';
import { partProblems } from './problem-text.js';

const MAX_PORT = 65_535;
const DEFAULT_HOST_NETWORK = 'default';
/** DNS labels: letters, digits and inner hyphens. */
const HOSTNAME = /^(?:[a-zA-Z0-9](?:[a-zA-Z0-9-]{0,61}[a-zA-Z0-9])?\.)*[a-zA-Z0-9](?:[a-zA-Z0-9-]{0,61}[a-zA-Z0-9])?$/;

/** Problems with the networks of a group and their ports. */
export function networkProblems(networks: readonly JobNetwork[]): readonly string[] {
  const labels = new Set<string>();
  const reserved = new Map<string, string>();
  const cniArguments = new Set<string>();
  const problems = networks.flatMap((network) => [
    ...[...network.reservedPorts, ...network.dynamicPorts].flatMap((port) => {
      const isTaken = labels.has(port.label);
      labels.add(port.label);
      return [
        ...(isTaken ? [`Port label ${port.label} already in use by taskgroup network`] : []),
        ...portProblems(port, network, reserved),
      ];
    }),
    ...checkCniArguments(network, cniArguments),
    ...(isHostname(network.hostname) ? [] : ['Hostname is not a valid DNS name']),
  ]);
  return partProblems('Task group network validation failed: ', problems);
}

function portProblems(port: Port, { mode }: JobNetwork, reserved: Map<string, string>): readonly string[] {
  const { label, value, to, ignoreCollision } = port;
  const problems: string[] = [];
  if (value > MAX_PORT) problems.push(`Port ${label} (${value}) cannot be greater than ${MAX_PORT}`);
  else if (value > 0 && !ignoreCollision) problems.push(...checkReservation(port, reserved));
  // -1 means the host port.
  if (to < -1) problems.push(`Port ${goQuote(label)} cannot be mapped to negative value ${to}`);
  if (to > MAX_PORT) {
    problems.push(`Port ${goQuote(label)} cannot be mapped to a port (${to}) greater than ${MAX_PORT}`);
  }
  if (ignoreCollision && mode !== '' && mode !== 'host') {
    problems.push(`Port ${goQuote(label)} collision may not be ignored on non-host network mode ${goQuote(mode)}`);
  }
  return problems;
}

function checkReservation({ label, value, hostNetwork }: Port, reserved: Map<string, string>): readonly string[] {
  const place = `${hostNetwork || DEFAULT_HOST_NETWORK}:${value}`;
  const other = reserved.get(place);
  reserved.set(place, label);
  return other === undefined ? [] : [`Static port ${value} already reserved by taskgroup network:${other}`];
}

function checkCniArguments({ cni }: JobNetwork, names: Set<string>): readonly string[] {
  return Object.entries(cni?.args ?? {})
    .toSorted(([a], [b]) => compareBytes(a, b))
    .flatMap(([name, value]) => {
      const isTwice = names.has(name);
      names.add(name);
      return [
        ...(isTwice ? [`duplicate CNI arg ${goQuote(name)}`] : []),
        ...(name.includes(';') ? [`invalid ';' character in CNI arg key ${goQuote(name)}`] : []),
        ...(value.includes(';') ? [`invalid ';' character in CNI arg value ${goQuote(value)}`] : []),
      ];
    });
}

/** A name with references can only be checked on the node. */
const isHostname = (name: string): boolean =>
  name === '' || name.includes('${') || (name.length <= 253 && HOSTNAME.test(name));
