import { BUILD } from '@steppe/agent-core';
import { shellQuote } from '@steppe/runtime/internal';
import { PROGRAMS_DIR } from '@steppe/setup/internal';
import { formatBytes } from '@steppe/values/internal';
import { randomUUID } from 'node:crypto';
import { eventPrinter } from '../app/event-printer.js';
import type { CliIo } from '../shared/cli-io.js';
import type { Machine } from './machines.js';
import { readNativeVersions, withSameNode, type Part, type Release } from './own-release.js';

/** Only steps that end by themselves take the lock, because a machine may not notice a dead connection for hours. */
const LOCK = `mkdir -p ${PROGRAMS_DIR}/versions; cd ${PROGRAMS_DIR}
(umask 077; : >>lock); exec 9>>lock
flock -n 9 || { echo 'Waiting for a step of another run ...'; flock 9; }`;

/** What the functions below change on a machine. */
export function describeInstall({ facts }: Machine, packages: readonly string[], release?: Release): readonly string[] {
  const commands = `steppe, steppe-worker${facts.lacks.has('node') ? ', node, npm, npx' : ''}`;
  return [
    packages.length > 0 && `install these packages with apt-get: ${packages.join(', ')}`,
    packages.includes('etcd-server') && 'mask etcd.service, because Steppe runs etcd itself',
    release !== undefined &&
      !facts.versions.includes(release.name) &&
      `put Steppe ${BUILD.steppeVersion} and Node.js ${release.node} into ${PROGRAMS_DIR}`,
    facts.current === '' && `link these commands in /usr/local/bin: ${commands}`,
  ].filter((line) => line !== false);
}

export async function installPackages(machine: Machine, packages: readonly string[], io: CliIo): Promise<void> {
  if (packages.length === 0) return;
  io.writeOut(`Installing ${packages.join(', ')}\n`);
  const names = packages.map(shellQuote).join(' ');
  // With its output in a file, dpkg survives the end of the connection. One broken source need not stop the installation.
  const script = `echo ${names} >pending-packages; sync pending-packages
    export DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1
    {
      ${packages.includes('etcd-server') ? 'systemctl mask etcd.service' : ''}
      dpkg --configure -a
      apt-get -q update
      apt-get -qy -o DPkg::Lock::Timeout=300 --no-install-recommends --no-remove install ${names}
    } >apt.log 2>&1 9>&- || { tail -n 15 apt.log; exit 1; }
    rm pending-packages`;
  await runLocked(machine, 'install packages', script, io);
}

/** The directory of a release appears complete and flushed, and is never changed. */
export async function installRelease(
  machine: Machine,
  release: Release,
  parts: readonly Part[],
  io: CliIo,
): Promise<void> {
  if (parts.length === 0) return;
  const staged = `${PROGRAMS_DIR}/staged.${randomUUID()}`;
  const donor = withSameNode(release, machine.facts.versions);
  // A copy and no hard link, so that the executable of a process tells which directory it needs.
  const copy = donor === undefined ? '' : `cp -a versions/${shellQuote(donor)}/node ${staged}/`;
  await runLocked(machine, 'prepare a directory', `rm -rf staged.*; mkdir ${staged}\n${copy}\n${PRUNE}`, io);
  for (const part of parts) await sendPart(machine, staged, part, io);
  const directory = `${PROGRAMS_DIR}/versions/${release.name}`;
  // The options of steppe-worker are those of `steppe agent`.
  const launcher = `#!/bin/sh
case "\${0##*/} $1" in 'steppe-worker -version') ;; 'steppe-worker -'*) set -- agent "$@" ;; esac
exec ${directory}/node/bin/node ${directory}/steppe/main.mjs "$@"`;
  const script = `cd ${staged}
    echo ${shellQuote(launcher)} >run; chmod 755 run
    echo ${shellQuote(JSON.stringify({ optionalDependencies: readNativeVersions() }))} >package.json
    node/bin/node steppe/main.mjs version >/dev/null
    sync -f .; mv -T ${staged} ${directory}; sync ${PROGRAMS_DIR}/versions`;
  await runLocked(machine, 'install Steppe', script, io);
}

/** The task supervisor and tasks outlive an agent, and keep its version. A rename first, so that no half of one remains. */
const PRUNE = `for version in versions/*; do
  if [ ! -d "$version" ] || [ "$version" -ef current ] || [ "$version" -ef previous ]; then continue; fi
  if printf '%s\\n' /etc/systemd/system/steppe*.service /proc/[0-9]*/maps /proc/[0-9]*/mountinfo |
    xargs grep -lsF "/$version/" | grep -q .; then continue; fi
  rm -rf staged.old; mv "$version" staged.old; sync versions; rm -rf staged.old
  echo "Removed ${PROGRAMS_DIR}/$version, which nothing uses."
done`;

/** Makes a release that of the machine's commands, and removes those before the previous one. Units name theirs in full. */
export function activateRelease(machine: Machine, name: string, io: CliIo): Promise<void> {
  const script = `link() { ln -sfT "$1" "$2.new"; mv -T "$2.new" "$2"; }
    wanted=versions/${shellQuote(name)}
    if [ -e current ] && ! [ current -ef "$wanted" ]; then link "$(readlink current)" previous; fi
    link "$wanted" current
    mkdir -p /usr/local/bin
    for name in steppe steppe-worker; do link ${PROGRAMS_DIR}/current/run /usr/local/bin/$name; done
    command -v node >/dev/null || for name in npm npx node; do link ${PROGRAMS_DIR}/current/node/bin/$name /usr/local/bin/$name; done
    sync . /usr/local/bin
    ${PRUNE}`;
  return runLocked(machine, 'link the commands', script, io);
}

/** Runs a command of an installed release. `echo` is part of the shell, so no process has the input as an argument. */
export function runSteppe(
  machine: Machine,
  { name, args, input = '' }: { readonly name: string; readonly args: readonly string[]; readonly input?: string },
  io: CliIo,
): Promise<void> {
  const command = [`${PROGRAMS_DIR}/versions/${name}/run`, ...args].map(shellQuote).join(' ');
  // That command does not know of the programs that were installed for it.
  const reword = (line: string): string =>
    line.replace(
      'Nothing was changed, because',
      `Steppe is installed, but \`steppe ${args[0]}\` has changed nothing, because`,
    );
  return runLocked(machine, `finish \`steppe ${args[0]}\``, `cd /; echo ${shellQuote(input)} | ${command} 9>&-`, {
    writeOut: (line) => io.writeOut(reword(String(line))),
  });
}

async function sendPart({ shell }: Machine, staged: string, part: Part, io: CliIo): Promise<void> {
  const { archive, directory } = part;
  const report = eventPrinter(io);
  const label = `${part.label} (${formatBytes(archive.size)})`;
  let sent = 0;
  async function* read(): AsyncGenerator<Uint8Array> {
    for await (const chunk of archive.read()) {
      sent += chunk.length;
      if (sent > archive.size) break;
      report({ type: 'upload', label, state: 'sending', share: sent / archive.size });
      yield chunk;
    }
    if (sent !== archive.size) throw new Error(`${part.label} has changed while it was sent. Repeat this command.`);
  }
  // A failure must not leave the disk full.
  const script = `cd ${staged}; trap '' PIPE; trap 'rm -rf ${staged}' EXIT
    head -c ${archive.size} >archive
    echo '${archive.digest.replace('sha256:', '')}  archive' | sha256sum -c --quiet
    mkdir -p ${directory}
    tar -xzmf archive --no-same-owner --no-same-permissions --strip-components=${part.hasTopDirectory ? 1 : 0} -C ${directory}
    rm archive; trap - EXIT`;
  let state: 'sent' | 'failed' = 'failed';
  try {
    await shell.run(`unpack ${part.label}`, script, { input: read() });
    state = 'sent';
  } finally {
    report({ type: 'upload', label, state, share: sent / archive.size });
  }
}

async function runLocked(
  { shell }: Machine,
  purpose: string,
  script: string,
  io: Pick<CliIo, 'writeOut'>,
): Promise<void> {
  await shell.run(purpose, `${LOCK}\n${script}`, { onLine: (line) => io.writeOut(`  ${line}\n`) });
}
