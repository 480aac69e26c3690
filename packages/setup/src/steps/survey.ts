import { errorMessage } from '@steppe/values';
import { existsSync, readdirSync, realpathSync } from 'node:fs';
import { isIP } from 'node:net';
import { dirname } from 'node:path';
import type { InitFlags } from '../commands/flags.js';
import type { Problem } from '../errors.js';
import { findEtcdSupervisors } from '../machine/background.js';
import { isPresent, isWritable } from '../machine/files.js';
import { checkDirectoryTrust } from '../machine/ownership.js';
import { listenError } from '../machine/ports.js';
import type { SetupHost } from '../machine/setup-host.js';
import { hasUnit, checkSystemd } from '../machine/systemd.js';
import { formatEndpoint, isPort } from '../plan/endpoint.js';
import type { Layout } from '../plan/layout.js';
import { changedFlags, invalidSettings, type Settings } from '../plan/settings.js';
import type { StartFacts } from '../plan/start-plan.js';
import type { Installation } from './installation.js';
import { findRunner } from './local-agents.js';

/** What a run finds on the machine before it changes anything. */
export interface Survey extends Omit<StartFacts, 'hasNewCertificate'> {
  /** Completed with what the machine has. */
  readonly settings: Settings;
  readonly problems: readonly Problem[];
}

interface Subject {
  readonly layout: Layout;
  readonly flags: InitFlags;
  readonly earlier: Installation | undefined;
  /** Used on a first run. */
  readonly wanted: Settings;
}

const USUAL_DIRECTORIES = new Set(['/usr/bin', '/usr/local/bin']);
const ETCD_REMEDY =
  'On Debian and Ubuntu: `apt-get install -y etcd-server`, then `systemctl disable --now etcd`, because only the program is needed.';

export async function surveyMachine({ layout, flags, earlier, wanted }: Subject, host: SetupHost): Promise<Survey> {
  const isRepeat = earlier !== undefined;
  const settings = earlier?.settings ?? wanted;
  const running = isRepeat ? await findRunner(earlier, host) : undefined;
  const wantsSystemd = flags.systemd === true || (isRepeat && hasUnit(layout));
  const etcd = layout.role === 'server' && !settings.isSingle && !isRepeat ? await findEtcd(settings, host) : {};
  const programs = [etcd.program ?? settings.etcdProgram].filter(existsSync).map((path) => realpathSync(path));
  const problems = [
    ...(isRepeat
      ? changedFlags(flags, settings, layout.config)
      : [...invalidSettings(settings), ...findForeignFiles(layout)]),
    ...unwritableDirectories(layout),
    ...(running === undefined && !wantsSystemd ? checkDirectoryTrust(layout.dataDir, host) : []),
    ...(running === undefined ? await checkPorts(layout, settings) : []),
    ...(etcd.problem === undefined ? [] : [etcd.problem]),
    ...(wantsSystemd ? checkSystemd(layout, { isRepeat, programs }, host) : []),
    ...(wantsSystemd && running === 'other'
      ? [{ cause: 'The agent is running outside of systemd.', remedy: 'Stop it first.' }]
      : []),
  ];
  const found = {
    device: host.interfaces().find(({ address }) => address === settings.address)?.interface ?? '',
    etcdProgram: etcd.program === undefined || USUAL_DIRECTORIES.has(dirname(etcd.program)) ? '' : etcd.program,
  };
  const wantsStart = flags['no-start'] !== true;
  return { settings: isRepeat ? settings : { ...settings, ...found }, problems, running, wantsSystemd, wantsStart };
}

async function findEtcd({ isFirst }: Settings, host: SetupHost): Promise<{ program?: string; problem?: Problem }> {
  try {
    const program = await host.findEtcd?.(host.environment['PATH'] ?? '');
    return program === undefined ? {} : { program };
  } catch (error) {
    const remedy = isFirst ? `${ETCD_REMEDY} For a region with only this server, pass -single instead.` : ETCD_REMEDY;
    return { problem: { cause: errorMessage(error), remedy } };
  }
}

function findForeignFiles({ config, keysDir, dataDir }: Layout): readonly Problem[] {
  // A volume that is mounted for the data has this directory.
  const hasData =
    existsSync(dataDir) && isWritable(dataDir) && readdirSync(dataDir).some((name) => name !== 'lost+found');
  return [...[config, keysDir].filter(isPresent), ...(hasData ? [dataDir] : [])].map((path) => ({
    cause: `${path} exists already, and is not from \`steppe init\` or \`steppe join\`.`,
    remedy: 'Stop the agent that uses it and move it away, or choose another directory with -dir.',
  }));
}

const unwritableDirectories = ({ configDir, dataDir }: Layout): readonly Problem[] =>
  [configDir, dataDir]
    .filter((directory) => !isWritable(directory))
    .map((directory) => ({
      cause: `${directory} is not a directory that you can create or write to.`,
      remedy: 'Use sudo, or choose another directory with -dir.',
    }));

async function checkPorts(layout: Layout, settings: Settings): Promise<readonly Problem[]> {
  const { bind: host, httpPort, rpcPort, serfPort, etcdPort, isSingle } = settings;
  // An etcd member keeps its port for a while after its agent has stopped.
  const needsEtcdPort = !isSingle && findEtcdSupervisors(layout).length === 0;
  const ofServer = { rpc: rpcPort, serf: serfPort, ...(needsEtcdPort && { etcd: etcdPort }) };
  const ports = Object.entries({ http: httpPort, ...(layout.role === 'server' && ofServer) });
  const problems: Problem[] = [];
  for (const [name, port] of ports.filter(([, each]) => isIP(host) !== 0 && isPort(each))) {
    const remedy = `Choose another port with -${name}-port.`;
    const [first] = ports.find(([, other]) => other === port) ?? [];
    if (first !== name) problems.push({ cause: `Port ${port} is also that of -${first}-port.`, remedy });
    for (const protocol of name === 'serf' ? (['tcp', 'udp'] as const) : (['tcp'] as const)) {
      const code = await listenError({ host, port }, protocol);
      if (code === undefined) continue;
      if (code !== 'EADDRINUSE' && code !== 'EACCES') return [foreignAddress(host, code)];
      const place = `${formatEndpoint({ host, port })} (${protocol.toUpperCase()})`;
      problems.push(
        code === 'EACCES'
          ? { cause: `You may not listen on ${place}.`, remedy }
          : { cause: `${place} is in use.`, remedy: `${remedy} Or stop the program that \`ss -tulpn\` shows for it.` },
      );
    }
  }
  return problems;
}

const foreignAddress = (address: string, code: string): Problem => ({
  cause: `This machine cannot listen on ${address} (${code}).`,
  remedy: 'Pass one of its addresses as -address. Behind NAT, keep that flag and add -bind with a local address.',
});
