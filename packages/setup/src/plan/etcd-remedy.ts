import { systemCode } from '../errors.js';

/** This release of etcd works in one cluster with the 3.4 and 3.5 of Debian and Ubuntu, and can be upgraded to 3.6. */
const RELEASE = 'v3.5.26';

const PACKAGE_REMEDY =
  'On Debian 12, Ubuntu 24.04 and newer: `apt-get install -y etcd-server`, then `systemctl disable --now etcd`, because only the program is needed.';
const SINGLE_REMEDY = 'For a region with only this server, pass -single instead.';

interface Server {
  /** The CPU architecture, as Node.js or `uname -m` names it. */
  readonly architecture: string;
  /** Whether this is the region's first server, which could do without etcd. */
  readonly isFirst: boolean;
}

/**
 * Explains how to install etcd if the distribution's is too old. It goes to `/usr/local/bin`, which precedes `/usr/bin`
 * in the search path, also for systemd units.
 */
export function newerEtcdRemedy({ architecture, isFirst }: Server): string {
  const name = `etcd-${RELEASE}-linux-${['arm64', 'aarch64'].includes(architecture) ? 'arm64' : 'amd64'}`;
  const download = `curl -fsSL https://github.com/etcd-io/etcd/releases/download/${RELEASE}/${name}.tar.gz`;
  const unpack = `tar -xz --no-same-owner --strip-components=1 -C /usr/local/bin ${name}/etcd`;
  return `Install a release of the etcd project, as root: \`${download} | ${unpack}\`.${isFirst ? ` ${SINGLE_REMEDY}` : ''}`;
}

/**
 * Explains how to get a usable etcd.
 * @param error - the reason why none was found
 */
export const etcdRemedy = (error: unknown, server: Server): string =>
  systemCode(error) === 'ETCD_TOO_OLD'
    ? newerEtcdRemedy(server)
    : `${PACKAGE_REMEDY} Other systems may have none that is new enough. ${newerEtcdRemedy(server)}`;
