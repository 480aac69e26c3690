import type { AllocatedPort, TaskGroup } from '@steppe/api';
import { goQuote } from '@steppe/values';
import { UsageError } from '../shared/command.js';

/** An argument of the command. */
export interface PortRequest {
  /** 0 for any free port. */
  readonly local: number;
  /** A label or a number. */
  readonly remote: string;
}

export interface PortMapping {
  readonly local: number;
  readonly group: string;
  readonly label: string;
}

const NUMBER = /^\d+$/;

/** Parses `[<local port>:]<port>`. A number alone is the local port too. @throws UsageError */
export function parsePortRequest(text: string): PortRequest {
  const [remote = '', local = NUMBER.test(remote) ? remote : '', ...rest] = text.split(':').toReversed();
  if (remote === '' || rest.length > 0 || !/^\d*$/.test(local) || Number(local) > 65_535) {
    throw new UsageError(
      `Invalid port ${goQuote(text)}: expected a form like http or 8080:http, with numbers up to 65535`,
    );
  }
  return { local: Number(local), remote };
}

/**
 * Finds the declared port of each request; without requests, maps all of them.
 * @param allocated - the ports of one allocation, which have the numbers of the dynamic ones
 * @throws an `Error` unless each request matches exactly one
 */
export function mapPorts(
  requests: readonly PortRequest[],
  groups: readonly TaskGroup[],
  allocated: readonly AllocatedPort[] = [],
): readonly PortMapping[] {
  const declared = groups.flatMap(({ Name: group, Networks, Tasks }) =>
    [...(Networks ?? []), ...(Tasks ?? []).flatMap(({ Resources }) => Resources?.Networks ?? [])]
      .flatMap(({ ReservedPorts, DynamicPorts }) => [...(ReservedPorts ?? []), ...(DynamicPorts ?? [])])
      .map((port) => allocated.find(({ Label }) => Label === port.Label) ?? port)
      .map(({ Label: label = '', Value = 0, To = 0 }) => ({
        group,
        label,
        numbers: [Value, To].filter((n) => n > 0).map(String),
      })),
  );
  if (declared.length === 0)
    throw new Error('No ports are declared. Only the ports of a network block can be forwarded');
  if (requests.length === 0) return declared.map(({ group, label }) => ({ local: 0, group, label }));
  return requests.map(({ local, remote }) => {
    const labelled = declared.filter(({ label }) => label === remote);
    const matches = labelled.length > 0 ? labelled : declared.filter(({ numbers }) => numbers.includes(remote));
    const [match] = matches;
    if (match === undefined) {
      const labels = [...new Set(declared.map(({ label }) => label))].join(', ');
      throw new Error(`Port ${goQuote(remote)} is not declared. Declared ports: ${labels}`);
    }
    const names = [...new Set(matches.map(({ group }) => group))];
    if (names.length > 1) {
      throw new Error(`Several groups declare port ${goQuote(remote)}. Choose one with -group: ${names.join(', ')}`);
    }
    return { local, group: match.group, label: match.label };
  });
}
