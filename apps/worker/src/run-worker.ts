import { runProgram } from '@steppe/command-line';
import { CLIENT_AGENT_FLAGS } from '@steppe/config/internal';
import { holdYoungGeneration } from '@steppe/runtime/internal';
import type { ContainerModule } from 'inversify';

export interface RunWorkerOptions {
  /** The name of the executable, for its help and shell completion. Default: `steppe-worker`. */
  readonly name?: string | undefined;
  /** The version of your program, which `-version` prints before Steppe's. */
  readonly version?: string | undefined;
  /** Container modules that are loaded in order, after the built-in modules and the extensions of the configuration. */
  readonly modules?: readonly ContainerModule[] | undefined;
}

/**
 * Runs this process as `steppe-worker`, with its commands, flags, signals and exit codes, and then ends the process.
 * @throws AGENT_OPTIONS_INVALID
 */
export async function runWorker(options?: RunWorkerOptions): Promise<never> {
  // Without a handler, SIGHUP would end the process while it starts. A reload is not needed yet, because the
  // configuration has still to be read.
  process.on('SIGHUP', () => undefined);
  // An agent keeps working even if nothing reads its log.
  for (const out of [process.stdout, process.stderr]) out.on('error', () => undefined);
  if (options !== undefined) (await import('./run-options.js')).checkRunOptions(options);
  return process.exit(await runCommand(process.argv.slice(2), options ?? {}));
}

/** Loads each command on demand, so that help and completion are quick. @returns the exit code */
async function runCommand(
  words: readonly string[],
  { name = 'steppe-worker', version, modules = [] }: RunWorkerOptions,
): Promise<number> {
  const [command] = words;
  if (command === 'join' || command === 'start' || command === 'leave') {
    return (await import('./machine-commands.js')).MACHINE_COMMANDS[command](name, words);
  }
  const shared = command === 'config' && words[1] === 'validate' ? 'config validate' : command;
  if (shared === 'doctor' || shared === 'upgrade' || shared === 'config validate') {
    return (await import('./shared-commands.js')).runWorkerCommand(name, shared, words.slice(shared.split(' ').length));
  }
  const ownVersion = version === undefined ? '' : `${name} ${version}\n`;
  return runProgram(
    {
      name,
      help: `Runs a client agent in the foreground until a signal ends it. \`${name} join -help\` shows how to add this machine to a cluster, \`${name} start\` starts its agent again, \`${name} upgrade\` restarts it after an installation, \`${name} leave\` takes it out, \`${name} doctor\` checks it, and \`${name} config validate\` checks configuration files.`,
      flags: CLIENT_AGENT_FLAGS,
      version: async () => ownVersion + (await import('./version.js')).versionText(),
      run: (args) => runAgent(args, modules),
    },
    process,
  );
}

async function runAgent(args: readonly string[], modules: readonly ContainerModule[]): Promise<number> {
  const releaseAfterStart = holdYoungGeneration();
  const [{ runAgentCommand }, { createWorkerAgent }] = await Promise.all([
    import('@steppe/agent-core'),
    import('./create-worker-agent.js'),
  ]);
  // Enables the client role by default, so that `steppe-worker -servers=HOST:PORT -data-dir=DIR` is enough.
  return runAgentCommand(['-client', ...args], process, (config, host) =>
    releaseAfterStart(createWorkerAgent({ config, host, modules })),
  );
}
