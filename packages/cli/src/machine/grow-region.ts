// Lets a region that was founded with `-single` take a second server, so that its only machine can be replaced.
import { needQuorum } from '@steppe/operations/diagnosis/internal';
import type { FlagValues } from '@steppe/values';
import { oneLine } from '@steppe/values/internal';
import type { CliIo } from '../shared/cli-io.js';
import { createCommandClient } from '../shared/command.js';
import { listLiveServers } from './cluster.js';
import { chooseDestination, readOwnDestinations } from './destinations.js';
import { etcdStep, installationSteps } from './install.js';
import { readInventory } from './inventory.js';
import { changeMachines, planOf, type SSH_FLAGS } from './machines.js';
import { checkAccess } from './removal-rules.js';
import { missingPackages } from './requirements.js';

/** Moves the state of a single server to etcd. If the server cannot be found, `steppe join` explains what to do. */
export async function growRegion(flags: FlagValues<typeof SSH_FLAGS>, io: CliIo): Promise<void> {
  const servers = await listLiveServers(createCommandClient({ flags: {}, io })).catch(() => []);
  if (servers.length !== 1 || needQuorum(servers)) return;
  const target = (await readInventory({ flags: {}, io })).find(({ server }) => server !== undefined);
  const workstation = { flags, io };
  const destination = target && (await chooseDestination(target, await readOwnDestinations(workstation), workstation));
  if (target === undefined || destination === undefined) return;
  await changeMachines([destination], workstation, async ([machine]) => {
    const access = checkAccess(machine, target);
    if (typeof access === 'string')
      throw new Error(`Nothing was changed, because a second server needs etcd. ${access}`);
    const packages = missingPackages(destination, machine.facts, { etcd: true, tasks: false, firewall: false });
    return planOf(`A second server needs etcd, so on ${oneLine(target.name)} (${destination}), this will first:`, [
      ...installationSteps(machine, { packages, release: undefined, parts: [] }, io),
      etcdStep(machine, io),
    ]);
  });
}
