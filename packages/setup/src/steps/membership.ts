import { certificatesIn, caPin, pinnedCa } from '@steppe/certificates/internal';
import type { Problem } from '../errors.js';
import type { SetupHost } from '../machine/setup-host.js';
import { layoutOf, type Layout } from '../plan/layout.js';
import { readInstallation, readTrustedCas } from './installation.js';

export const LEAVE_FIRST = 'To use this machine for another cluster, see `steppe leave -help`.';

export const pinsOf = (bundle: string): readonly string[] => certificatesIn(bundle).map((ca) => caPin(String(ca)));

interface Newcomer {
  readonly layout: Layout;
  readonly dir: string | undefined;
  readonly httpPort: number;
  /** `undefined` for a restore, whose CA may be older than that of the client. */
  readonly pins: readonly string[] | undefined;
}

/** Conflicts of a new agent with the machine's agent of the other role, which may be stopped. */
export function otherRoleProblems({ layout, dir, httpPort, pins }: Newcomer, host: SetupHost): readonly Problem[] {
  const other = readInstallation(layoutOf(layout.role === 'server' ? 'client' : 'server', dir, host), host);
  if (other === undefined) return [];
  if (pins !== undefined && !pins.some((pin) => pinnedCa(readTrustedCas(other.layout), pin) !== undefined)) {
    return [
      {
        cause: `This machine is a ${other.layout.role} of a cluster with another CA.`,
        remedy: `If the CA has changed, first repeat \`steppe join\` with a new token for that ${other.layout.role}. ${LEAVE_FIRST}`,
      },
    ];
  }
  if (other.settings.httpPort !== httpPort) return [];
  return [
    {
      cause: `This machine is already a ${other.layout.role}, with the port ${httpPort}.`,
      remedy: `To add a ${layout.role} agent beside it, choose another port with -http-port.`,
    },
  ];
}
