import { errorMessage } from '@steppe/values';
import { existsSync, readdirSync, realpathSync } from 'node:fs';
import { isIP } from 'node:net';
import { dirname } from 'node:path';
import type { InitFlags } from '../commands/flags.js';
import type { Problem } from '../errors.js';
import { findEtcdSupervisors } from '../machine/background.js';
import { checkFirewall } from '../machine/closed-ports.js';
import { isPresent, isWritable } from '../machine/files.js';
import { checkDirectoryTrust } from '../machine/ownership.js';
import { findAddressProblem, listenError } from '../machine/ports.js';
import type { SetupHost } from '../machine/setup-host.js';
import { hasUnit, checkSystemd } from '../machine/systemd.js';
import { formatEndpoint, isPort } from '../plan/endpoint.js';
import { etcdRemedy } from '../plan/etcd-remedy.js';
import type { Layout } from '../plan/layout.js';
import { ownDevice, relocated } from '../plan/relocation.js';
import {
  changedFlags,
  invalidAddresses,
  invalidSettings,
  isWildcard,
  withoutBrackets,
  type Settings,
} from '../plan/settings.js';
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
  /** The local address from which the machine reaches the server that it joins. */
  readonly route?: string | undefined;
}

const USUAL_DIRECTORIES = new Set(['/usr/bin', '/usr/local/bin']);
const ADDRESS_REMEDY =
  'Pass one of its addresses as -address. Behind NAT, pass the outer one as -outer-address. If the other machines reach it only there, pass that as -address too, and a local one as -bind.';

export async function surveyMachine(subject: Subject, host: SetupHost): Promise<Survey> {
  const { layout, earlier, wanted } = subject;
  const flags = withoutBrackets(subject.flags);
  const isRepeat = earlier !== undefined;
  const settings = isRepeat ? await relocate(earlier.settings, { ...subject, flags }, host) : wanted;
  const running = isRepeat ? await findRunner(earlier, host) : undefined;
  const wantsSystemd = flags.systemd === true || (isRepeat && hasUnit(layout));
  const etcd = layout.role === 'server' && !settings.isSingle && !isRepeat ? await findEtcd(settings, host) : {};
  const programs = [etcd.program ?? settings.etcdProgram].filter(existsSync).map((path) => realpathSync(path));
  const problems = [
    ...(isRepeat
      ? [...changedFlags(flags, settings, layout.config), ...invalidAddresses(flags)]
      : [...invalidSettings(settings), ...findForeignFiles(layout)]),
    ...unwritableDirectories(layout),
    ...(await checkFirewall(settings, host)),
    ...(running === undefined && !wantsSystemd ? checkDirectoryTrust(layout.dataDir, host) : []),
    ...(await checkListening({ ...subject, settings, running })),
    ...(etcd.problem === undefined ? [] : [etcd.problem]),
    ...(wantsSystemd ? checkSystemd(layout, { isRepeat, programs }, host) : []),
    ...(wantsSystemd && running === 'other'
      ? [{ cause: 'The agent is running outside of systemd.', remedy: 'Stop it first.' }]
      : []),
  ];
  const found = {
    device: ownDevice(settings, host.interfaces()),
    etcdProgram: etcd.program === undefined || USUAL_DIRECTORIES.has(dirname(etcd.program)) ? '' : etcd.program,
  };
  const wantsStart = flags['no-start'] !== true;
  return { settings: isRepeat ? settings : { ...settings, ...found }, problems, running, wantsSystemd, wantsStart };
}

/** The problems of a new server that can be found while the server that it replaces is still in place. */
export async function checkReplacement(
  subject: Subject & { readonly earlier: Installation },
  host: SetupHost,
): Promise<readonly Problem[]> {
  const { layout, flags, earlier, wanted: settings } = subject;
  const etcd = settings.isSingle ? {} : await findEtcd(settings, host);
  const running = await findRunner(earlier, host);
  return [
    ...invalidSettings(settings),
    // The ports are checked later if the old server may still hold them.
    ...(await checkListening({ ...subject, earlier: undefined, settings, running })),
    ...(etcd.problem === undefined ? [] : [etcd.problem]),
    ...(flags.systemd === true ? checkSystemd(layout, { isRepeat: false, programs: [] }, host) : []),
  ];
}

async function relocate(settings: Settings, { flags, route }: Subject, host: SetupHost): Promise<Settings> {
  const canBind = (await findAddressProblem(settings.bind)) === undefined;
  return relocated(settings, flags, { interfaces: host.interfaces(), canBind, route });
}

async function findEtcd({ isFirst }: Settings, host: SetupHost): Promise<{ program?: string; problem?: Problem }> {
  try {
    const program = await host.findEtcd?.(host.environment['PATH'] ?? '');
    return program === undefined ? {} : { program };
  } catch (error) {
    const remedy = etcdRemedy(error, { architecture: process.arch, isFirst });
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

async function checkListening({
  layout,
  earlier,
  settings,
  running,
}: Subject & Pick<Survey, 'settings' | 'running'>): Promise<readonly Problem[]> {
  const { bind } = settings;
  if (isIP(bind) === 0) return [];
  const former = earlier?.settings.bind ?? '';
  const problem = await findAddressProblem(bind);
  if (problem !== undefined) {
    const cause = bind === former ? `${problem}, which is the bind_addr in ${layout.config}.` : `${problem}.`;
    return [{ cause, remedy: ADDRESS_REMEDY }];
  }
  const holdsPorts =
    running !== undefined && (earlier === undefined || bind === former || [bind, former].some(isWildcard));
  // A running client follows a change of its interface's address by itself, so it may already hold the new ports.
  const mayHaveMoved =
    running !== undefined && layout.role === 'client' && (await findAddressProblem(former)) !== undefined;
  return holdsPorts || mayHaveMoved ? [] : checkPorts(layout, settings, earlier !== undefined);
}

async function checkPorts(layout: Layout, settings: Settings, isRepeat: boolean): Promise<readonly Problem[]> {
  const { bind: host, httpPort, rpcPort, serfPort, etcdPort, isSingle } = settings;
  // An etcd member keeps its port for a while after its agent has stopped.
  const needsEtcdPort = !isSingle && findEtcdSupervisors(layout).length === 0;
  const ofServer = { rpc: rpcPort, serf: serfPort, ...(needsEtcdPort && { etcd: etcdPort }) };
  const ports = Object.entries({ http: httpPort, ...(layout.role === 'server' && ofServer) });
  const problems: Problem[] = [];
  for (const [name, port] of ports.filter(([, each]) => isPort(each))) {
    const remedy = `Choose another port ${isRepeat ? `in ${layout.config}` : `with -${name}-port`}.`;
    const [first] = ports.find(([, other]) => other === port) ?? [];
    if (first !== name) problems.push({ cause: `Port ${port} is also that of -${first}-port.`, remedy });
    for (const protocol of name === 'serf' ? (['tcp', 'udp'] as const) : (['tcp'] as const)) {
      const code = await listenError({ host, port }, protocol);
      if (code === undefined) continue;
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
