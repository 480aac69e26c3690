import { certificatesIn, caPin, pinnedCa } from '@steppe/certificates/internal';
import type { Problem } from '../errors.js';
import type { SetupHost } from '../machine/setup-host.js';
import { layoutOf, type Layout } from '../plan/layout.js';
import { readInstallation, readTrustedCas } from './installation.js';

export const startOver = ({ config, keysDir, dataDir }: Layout): string =>
  `To start over, stop its agent, and move away ${config}, ${keysDir} and ${dataDir}.`;

export const pinsOf = (bundle: string): readonly string[] => certificatesIn(bundle).map((ca) => caPin(String(ca)));

/** @param pins - of the CAs of the cluster that the machine is to be in */
export function otherCluster(layout: Layout, pins: readonly string[]): readonly Problem[] {
  if (pins.some((pin) => pinnedCa(readTrustedCas(layout), pin) !== undefined)) return [];
  return [{ cause: `This machine is a ${layout.role} of another cluster.`, remedy: startOver(layout) }];
}

interface Newcomer {
  readonly layout: Layout;
  readonly dir: string | undefined;
  readonly httpPort: number;
  readonly pins: readonly string[];
}

/** Conflicts of a new agent with the machine's agent of the other role, which may be stopped. */
export function otherRoleProblems({ layout, dir, httpPort, pins }: Newcomer, host: SetupHost): readonly Problem[] {
  const other = readInstallation(layoutOf(layout.role === 'server' ? 'client' : 'server', dir, host), host);
  if (other === undefined) return [];
  const foreign = otherCluster(other.layout, pins);
  if (foreign.length > 0 || other.settings.httpPort !== httpPort) return foreign;
  return [
    {
      cause: `This machine is already a ${other.layout.role}, with the port ${httpPort}.`,
      remedy: `To add a ${layout.role} agent beside it, choose another port with -http-port.`,
    },
  ];
}
