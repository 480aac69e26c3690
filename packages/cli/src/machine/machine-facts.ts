import { decodeJson } from '@steppe/domain/decoding/internal';
import { PROGRAMS_DIR, SETTINGS } from '@steppe/setup/internal';
import * as v from 'valibot';
import type { RemoteShell } from './remote-shell.js';

type Settings = v.InferOutput<typeof SETTINGS>;

export interface MachineFacts {
  /** Such as `Debian GNU/Linux 12 (bookworm)`. */
  readonly system: string;
  /** As `uname -sm` prints it. */
  readonly kernel: string;
  /** Empty with another C library. */
  readonly glibc: string;
  /** The names of the checks in the script that have failed. */
  readonly lacks: ReadonlySet<string>;
  /** Packages whose installation was interrupted. */
  readonly pendingPackages: readonly string[];
  /** The names of the directories of versions, and that of the one in use, which may be empty. */
  readonly versions: readonly string[];
  readonly current: string;
  /** The version of Node.js in the units; empty without any. */
  readonly node: string;
  readonly server: Settings | undefined;
  readonly client: Settings | undefined;
  /** The CAs that its agents trust, in PEM. */
  readonly ca: string;
}

const RECORD = v.object({ settings: SETTINGS });

/** It changes nothing, and needs no Node.js. The name of a rotated CA is that of `replacementOf`. */
const SCRIPT = String.raw`set +e; exec 2>/dev/null
fact() { echo "$1 $(base64 | tr -d '\n')"; }
(. /etc/os-release; echo "$PRETTY_NAME") | fact system
uname -sm | fact kernel
getconf GNU_LIBC_VERSION | cut -d' ' -f2 | fact glibc
{
  for name in tar gzip flock useradd etcd ip nft mount pivot_root node; do command -v $name >/dev/null || echo $name; done
  for name in libstdc++.so.6 libatomic.so.1; do ldconfig -p | grep -qF $name || echo $name; done
  [ -x /bin/kill ] || echo /bin/kill
  [ -e /etc/ssl/certs/ca-certificates.crt ] || [ -d /etc/pki ] || echo ca-certificates
  [ -e /etc/debian_version ] || echo debian
  [ -d /run/systemd/system ] || echo systemd
  systemctl is-enabled --quiet steppe || systemctl is-enabled --quiet steppe-worker || echo enabled-unit
} | fact lacks
cat ${PROGRAMS_DIR}/pending-packages | fact pending
ls ${PROGRAMS_DIR}/versions | fact versions
basename "$(readlink -e ${PROGRAMS_DIR}/current)" | fact current
"$(sed -n 's|^ExecStart=\([^ ]*/node\) .*|\1|p' /etc/systemd/system/steppe*.service | head -n 1)" -v | tr -d v | fact node
cat /etc/steppe/server-keys/setup.json | fact server
cat /etc/steppe/worker-keys/setup.json | fact client
ca=/etc/steppe/server-keys/ca.pem
rotated=/var/lib/steppe/tls/$(printf %s "$(cat $ca)" | sha256sum | cut -c 1-16).pem
{ cat $rotated || cat $ca || cat /var/lib/steppe-worker/agent-ca.pem; } | fact ca`;

export async function readFacts(shell: RemoteShell): Promise<MachineFacts> {
  const lines = (await shell.run('look at the system', SCRIPT)).split('\n').map((line) => line.split(' '));
  const text = (name: string): string =>
    Buffer.from(lines.find(([key]) => key === name)?.[1] ?? '', 'base64')
      .toString()
      .trim();
  const words = (name: string): readonly string[] => text(name).match(/\S+/g) ?? [];
  const settings = (role: string): Settings | undefined =>
    text(role) === ''
      ? undefined
      : decodeJson(RECORD, text(role), { subject: `setup.json of the ${role} on ${shell.destination}` }).settings;
  return {
    system: text('system') || text('kernel'),
    kernel: text('kernel'),
    glibc: text('glibc'),
    lacks: new Set(words('lacks')),
    pendingPackages: words('pending'),
    versions: words('versions'),
    current: text('current'),
    node: text('node'),
    server: settings('server'),
    client: settings('client'),
    ca: text('ca'),
  };
}
