import { jest } from '@jest/globals';
import { BUILD } from '@steppe/agent-core';
import { createCa } from '@steppe/certificates';
import { importWithMocks, writeFiles } from '@steppe/testing';
import { errorMessage } from '@steppe/values';
import { join } from 'node:path';
import * as ownRelease from '../machine/own-release.js';
import { RemoteShell } from '../machine/remote-shell.js';
import type { CliIo } from '../shared/cli-io.js';
import type { Command } from '../shared/command.js';
import { startScriptedAgent, type CliResult, type Script, type ScriptedAgent } from './scripted-agent.js';
import { unreachableSsh } from './unreachable-ssh.js';

/** What `print_facts` of `inspect.sh` reports, by name. */
export type Facts = Readonly<Record<string, string>>;

interface ScriptedMachines {
  readonly agent: ScriptedAgent;
  /** The calls of `install.sh`, each as `DESTINATION FUNCTION ARGUMENTS`. */
  readonly changes: readonly string[];
  /** A change that contains one of these texts fails. */
  readonly failing: string[];
  readonly run: (command: Command, args: readonly string[], flags?: object) => Promise<CliResult>;
}

const CA = (await createCa({ name: 'CA', nowMs: Date.now(), lifetimeMs: 3_600_000 })).certificate;
const FRESH_MACHINE: Facts = { kernel: 'Linux x86_64', glibc: '2.36', etcd: '3.5.0', freeKib: '9000000' };

/** The facts of a machine with one agent of the scripted region. */
export const agentFacts = (role: 'server' | 'client', name: string, address: string): Facts => ({
  [role]: JSON.stringify({ settings: { name, address, rpcPort: 4647 } }),
  [role === 'server' ? 'serverId' : 'nodeId']: `id-${name}`,
  current: `${BUILD.steppeVersion}_earlier_node-24.0.0`,
  node: '24.0.0',
  ca: CA,
});

/** Loads a copy of a module in `machine` that downloads nothing, and needs no bundle to send to machines. */
export const importWithoutDownloads = <Module>(name: string): Promise<Module> =>
  importWithMocks(jest, new URL(`../machine/${name}.ts`, import.meta.url), {
    '../machine/own-release.js': {
      ...ownRelease,
      packSteppe: async () => ({ digest: 'sha256:0123456789abcdef' }),
      chooseNode: async () => '24.0.0',
      fetchParts: async () => [],
    },
  });

/** Starts a scripted region, and lets every login reach a machine that only reports facts and records changes. */
export async function startScriptedMachines(
  machines: Readonly<Record<string, Facts>>,
  script: Script,
): Promise<ScriptedMachines> {
  const [changes, failing]: [string[], string[]] = [[], []];
  const shell = RemoteShell.prototype;
  jest.spyOn(shell, 'open').mockResolvedValue('192.0.2.9');
  jest.spyOn(shell, 'becomeRoot').mockResolvedValue();
  jest.spyOn(shell, 'findHost').mockResolvedValue({ name: undefined, isProxied: true });
  jest.spyOn(shell, 'run').mockImplementation(async function (this: RemoteShell, _, text, streams) {
    const call = (/^set -- (.*)/m.exec(text)?.[1] ?? '').replaceAll("'", '');
    if (call.startsWith('print_facts')) return printFacts(machines[this.destination]);
    if (/^(?:dial|listen) /.test(call)) streams?.onLine?.('unknown');
    else if (!call.startsWith('await_first_boot')) changes.push(`${this.destination} ${call}`);
    if (failing.some((part) => `${this.destination} ${call}`.includes(part))) throw new Error('The step has failed.');
    return '';
  });
  const agent = await startScriptedAgent(script);
  const { PATH } = unreachableSsh();
  writeFiles(PATH, { 'ca.pem': CA });
  const environment = { PATH, XDG_CONFIG_HOME: PATH, NOMAD_ADDR: agent.address, NOMAD_CACERT: join(PATH, 'ca.pem') };
  return { agent, changes, failing, run: (command, args, flags = {}) => runCommand(command, args, flags, environment) };
}

function printFacts(own: Facts | undefined): string {
  return Object.entries({ ...FRESH_MACHINE, time: String(Math.round(Date.now() / 1_000)), ...own })
    .map(([name, value]) => `${name} ${Buffer.from(value).toString('base64')}`)
    .join('\n');
}

async function runCommand(
  command: Command,
  args: readonly string[],
  flags: object,
  environment: CliIo['environment'],
): Promise<CliResult> {
  const output = { out: '', error: '' };
  const io = {
    environment,
    writeOut: (text: string) => void (output.out += text),
    writeError: (text: string) => void (output.error += text),
    input: async function* () {},
  };
  try {
    const code = await command.run({ flags, args, io } as never);
    return { code, ...output };
  } catch (error) {
    return { code: 1, out: output.out, error: output.error + errorMessage(error) };
  }
}
