import { isSameMachine, isUp, type RegionMachine, type Server } from './inventory.js';
import type { Machine } from './machines.js';

/** A root shell on the machine, or a sentence that says why there is none. */
export type Access = Machine | string;

export function checkAccess(machine: Machine, target: RegionMachine): Access {
  const { destination, facts } = machine;
  const ids = new Set(['', facts.serverId, facts.nodeId]);
  // `leave` stops whichever agent has the role on that machine, so the machine must not have newer agents by now.
  const hasOther =
    (facts.serverId !== '' && !ids.has(target.server?.id ?? '')) ||
    (facts.nodeId !== '' && !ids.has(target.client?.id ?? ''));
  if (hasOther || !isSameMachine(target, facts)) return `${destination} does not have its agents.`;
  return facts.current === '' ? `Steppe was installed on ${destination} by other means.` : machine;
}

const namesOf = (servers: readonly Server[]): string => servers.map(({ name }) => name).join(', ');

/**
 * Checks that the region keeps its quorum without a server.
 * @returns warnings about the servers that remain
 * @throws if the region cannot do without the server
 */
export function checkQuorum(target: Server, inventory: readonly RegionMachine[]): readonly string[] {
  const others = inventory.flatMap(({ server }) => (server === undefined || server === target ? [] : [server]));
  if (!others.some(isUp)) {
    throw new Error(
      `Nothing was changed, because ${target.name} is the last working server, with the state of the region. Add another first, with \`steppe machine add -server -client USER@HOST\`.`,
    );
  }
  if (!target.isVoter) return [];
  const voters = others.filter(({ isVoter }) => isVoter);
  const down = voters.filter((server) => !isUp(server));
  if (2 * down.length >= voters.length) {
    const remedy =
      down.length > 0 ? `Start or remove these first: ${namesOf(down)}.` : 'Wait until the new servers have a vote.';
    throw new Error(
      `Nothing was changed, because the other servers have no majority without ${target.name}. ${remedy}`,
    );
  }
  if (voters.length - down.length > Math.floor(voters.length / 2) + 1) return [];
  const rest = namesOf(voters.filter(isUp));
  return [
    `After the removal, the region stops if ${voters.length === 1 ? rest : `one of ${rest}`} fails. \`steppe machine add -server USER@HOST\` adds a server.`,
  ];
}
