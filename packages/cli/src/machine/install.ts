import { BUILD } from '@steppe/agent-core';
import { PROGRAMS_DIR } from '@steppe/setup/internal';
import { formatBytes } from '@steppe/values/internal';
import { createHash, randomUUID } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { Readable } from 'node:stream';
import { eventPrinter } from '../app/event-printer.js';
import type { CliIo } from '../shared/cli-io.js';
import { systemPath } from './machine-facts.js';
import type { Machine, Step } from './machines.js';
import { readNativeVersions, findVersionWithSameNode, type Part, type Release } from './own-release.js';
import type { TraefikHost } from './provide-traefik.js';
import { PATHS, readScript, script } from './scripts.js';

/** The time to wait for apt's locks. The first automatic updates of a small machine hold them for minutes. */
const APT_WAIT_SECONDS = 900;

interface Installation {
  readonly packages: readonly string[];
  /** The release to install, or `undefined` if the machine keeps its version. */
  readonly release: Release | undefined;
  /** The caller fills this list before the steps run, so that a failed download changes nothing. */
  readonly parts: readonly Part[];
}

export function installationSteps(
  machine: Machine,
  { packages, release, parts }: Installation,
  io: CliIo,
): readonly (Step | false)[] {
  return [
    packages.includes('etcd-server') && {
      text: 'mask etcd.service, because Steppe runs etcd itself',
      run: () => change(machine, 'mask etcd.service', ['mask_etcd'], io),
    },
    packages.length > 0 && {
      text: `install these packages with apt-get: ${packages.join(', ')}`,
      run: () => {
        io.writeOut(`Installing ${packages.join(', ')}\n`);
        return change(machine, 'install packages', ['install_packages', APT_WAIT_SECONDS, ...packages], io);
      },
    },
    release !== undefined &&
      !machine.facts.versions.includes(release.name) && {
        text: `put Steppe ${BUILD.steppeVersion} and Node.js ${release.node} into ${PROGRAMS_DIR}`,
        run: () => installRelease(machine, release, parts, io),
      },
  ];
}

/** Installs restic if possible. Only backups need it, so a failure does not stop the setup. */
export function resticStep(machine: Machine, io: CliIo): Step | false {
  const { lacks } = machine.facts;
  const run = (): Promise<void> => change(machine, 'install restic', ['try_package', APT_WAIT_SECONDS, 'restic'], io);
  return lacks.has('restic') && !lacks.has('debian') && { text: 'install restic with apt-get, for backups', run };
}

export const etcdStep = (machine: Machine, io: CliIo): Step => ({
  text: 'restart its server with its state in etcd, while its tasks keep running',
  run: () => change(machine, 'move the state to etcd', ['use_etcd', systemPath('server', 'config')], io),
});

/** Points the machine's commands to a version, and removes unused versions except for the previous one. */
export function activationStep(machine: Machine, name: string, io: CliIo): Step {
  const { lacks, versions } = machine.facts;
  const commands = `steppe, steppe-worker${lacks.has('node') ? ', node, npm, npx' : ''}`;
  const pruning = versions.some((each) => each !== name) ? ', and remove old versions that nothing uses' : '';
  return {
    text: `link these commands in ${PATHS.COMMANDS}: ${commands}${pruning}`,
    run: () => change(machine, 'link the commands', ['activate', name], io),
  };
}

/** Installs a program on the machine. */
export const traefikHost = ({ shell }: Machine, io: CliIo): TraefikHost => ({
  has: async (path) => (await shell.run('find Traefik', script('install', ['find_program', path]))) !== '',
  install: async (path, program) => {
    const digest = createHash('sha256').update(program).digest('hex');
    const call = script('install', ['put_program', path, program.length, digest]);
    await shell.run('install Traefik', call, {
      input: Readable.from([program]),
      onLine: (line) => io.writeOut(`  ${line}\n`),
    });
  },
});

interface SteppeCall {
  readonly name: string;
  readonly args: readonly string[];
  readonly input?: string;
  /** The backup to pass to `-restore`. */
  readonly restoring?: { readonly file: string; readonly passphrase: string } | undefined;
}

/** Runs a `steppe` command on the machine, with an installed version. */
export async function runSteppe(
  machine: Machine,
  { name, args, input = '', restoring }: SteppeCall,
  io: CliIo,
): Promise<void> {
  // The remote command reports that nothing was changed, because it does not know that Steppe was just installed.
  const reword = (line: string): string =>
    line.replace(
      'Nothing was changed, because',
      `Steppe is installed, but \`steppe ${args[0]}\` has changed nothing, because`,
    );
  const call =
    restoring === undefined
      ? ['run_steppe', name, input]
      : ['run_restore', (await stat(restoring.file)).size, name, restoring.passphrase];
  await machine.shell.run(`finish \`steppe ${args[0]}\``, script('install', [...call, ...args]), {
    ...(restoring && { input: createReadStream(restoring.file) }),
    onLine: (line) => io.writeOut(`  ${reword(line)}\n`),
  });
}

async function installRelease(machine: Machine, release: Release, parts: readonly Part[], io: CliIo): Promise<void> {
  const staged = `staged.${randomUUID()}`;
  await change(
    machine,
    'prepare a directory',
    ['stage', staged, findVersionWithSameNode(release, machine.facts.versions) ?? ''],
    io,
  );
  for (const part of parts) await sendPart(machine, staged, part, io);
  const launcher = readScript('launcher').replaceAll('@VERSION@', `${PROGRAMS_DIR}/versions/${release.name}`);
  const manifest = JSON.stringify({ optionalDependencies: readNativeVersions() });
  await change(machine, 'install Steppe', ['finish_version', staged, release.name, launcher.trim(), manifest], io);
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
  const digest = archive.digest.replace('sha256:', '');
  const call = ['unpack', staged, directory, archive.size, digest, part.hasTopDirectory ? 1 : 0];
  let state: 'sent' | 'failed' = 'failed';
  try {
    await shell.run(`unpack ${part.label}`, script('install', call), { input: read() });
    state = 'sent';
  } finally {
    report({ type: 'upload', label, state, share: sent / archive.size });
  }
}

async function change(
  { shell }: Machine,
  purpose: string,
  call: readonly (string | number)[],
  io: Pick<CliIo, 'writeOut'>,
): Promise<void> {
  await shell.run(purpose, script('install', call), { onLine: (line) => io.writeOut(`  ${line}\n`) });
}
