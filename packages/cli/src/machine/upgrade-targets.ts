import { mapLimit } from '@steppe/runtime/internal';
import { connectionFile, readMachines } from '@steppe/setup/internal';
import { errorMessage } from '@steppe/values';
import { warnTo } from '../app/event-printer.js';
import type { CliIo } from '../shared/cli-io.js';
import { chooseDestination, leadsTo, PARALLEL_LOOKUPS, readOwnDestinations, type Workstation } from './destinations.js';
import { agentsOf, isGone, isSameMachine, readInventory, type RegionMachine } from './inventory.js';
import type { Machine } from './machines.js';

/** The machines that an upgrade logs in to. */
export interface Targets {
  readonly destinations: readonly string[];
  /** The machines that the region lists, each with its SSH destination. It is absent if the region was not read. */
  readonly expected?: ReadonlyMap<RegionMachine, string | undefined>;
}

/** Finds the machines of the region that have neither left nor been evicted. */
export async function findTargets(workstation: Workstation): Promise<Targets> {
  const { io } = workstation;
  let inventory: readonly RegionMachine[];
  try {
    inventory = await readInventory({ flags: {}, io });
  } catch (error) {
    // The upgrade may be what repairs the servers, so it goes on with the saved destinations.
    const destinations = readMachines(io.environment);
    warnTo(io)(`The region does not list its machines: ${errorMessage(error)}`);
    if (destinations.length > 0) io.writeOut(`Connecting to the "machines" of ${connectionFile(io.environment)}\n`);
    return { destinations };
  }
  const own = await readOwnDestinations(workstation);
  const gone = inventory.filter((machine) => agentsOf(machine).every(isGone));
  for (const machine of gone) {
    const reason = machine.client?.state === 'evicted' ? 'it was evicted' : 'it has left';
    io.writeOut(`Skipping ${machine.name}: ${reason}. \`steppe machine remove ${machine.name}\` forgets it.\n`);
  }
  const members = inventory.filter((machine) => !gone.includes(machine));
  const chosen = await mapLimit(members, PARALLEL_LOOKUPS, (machine) => chooseDestination(machine, own, workstation));
  // If the region has no record of a machine, only a login tells whether an unlisted destination leads to it.
  const unlisted = own.filter((each) => !inventory.some((machine) => leadsTo(each, machine)));
  const candidates = chosen.includes(undefined) ? unlisted : [];
  for (const { given } of unlisted.filter((each) => !candidates.includes(each)))
    warnTo(io)(`Skipping ${given}: the region does not list it. Name it to upgrade it.`);
  return {
    destinations: [...new Set([...chosen.flatMap((each) => each ?? []), ...candidates.map(({ given }) => given)])],
    expected: new Map(members.map((machine, index) => [machine, chosen[index]])),
  };
}

/**
 * Matches the machines at which the login has succeeded with those that the region lists.
 * @param failures - the login errors of the other destinations
 * @returns the machines to upgrade, and the names of the skipped ones
 * @throws if a server is unreachable, because the restart of another could cost the quorum, and clients must not be
 * newer than servers
 */
export function selectMachines(
  { expected }: Targets,
  { reached, failures }: { readonly reached: readonly Machine[]; readonly failures: ReadonlyMap<string, string> },
  { isForced, io }: { readonly isForced: boolean; readonly io: CliIo },
): { readonly machines: readonly Machine[]; readonly missed: readonly string[] } {
  if (expected === undefined) {
    if (failures.size === 0) return { machines: reached, missed: [] };
    throw new Error(
      `${[...failures.values()].join('\n')}\nNothing was changed. Name only machines that work. \`steppe machine remove\` removes one that is lost.`,
    );
  }
  const machines: Machine[] = [];
  const [missed, unknown]: [string[], string[]] = [[], []];
  for (const [wanted, destination] of expected) {
    const { name, server } = wanted;
    const machine = reached.find(({ facts }) => isSameMachine(wanted, facts));
    if (machine !== undefined) machines.push(machine);
    else if (destination === undefined) unknown.push(name);
    else {
      const cause = failures.get(destination) ?? `${destination} does not have the agents of ${name}.`;
      const remedy = `If ${name} is lost, run \`steppe machine remove ${name}\`. If you reach it in another way, name the destinations.`;
      if (server !== undefined && !isGone(server) && !isForced)
        throw new Error(`${cause}\nNothing was changed, because that is a server. ${remedy}`);
      warnTo(io)(`Skipping ${name}. ${cause} ${remedy}`);
      missed.push(name);
    }
  }
  const assigned = new Set(expected.values());
  for (const { destination } of reached.filter((each) => !machines.includes(each) && !assigned.has(each.destination)))
    warnTo(io)(`Skipping ${destination}: the region does not list it.`);
  if (unknown.length === 0) return { machines: [...new Set(machines)], missed };
  warnTo(io)(
    `No SSH destination works or is known for ${unknown.join(', ')}. Name theirs, or remove lost machines with \`steppe machine remove\`.`,
  );
  // A failed destination may belong to one of the machines without a known destination.
  const mayBeLost = [...failures.keys()].some((destination) => !assigned.has(destination));
  return { machines: [...new Set(machines)], missed: [...missed, ...(mayBeLost ? unknown : [])] };
}
