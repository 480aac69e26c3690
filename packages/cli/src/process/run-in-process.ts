import type { CliOptions } from '../cli-options.js';
import { PROBE_VARIABLE } from '../dispatch/command-table.js';
import { runCli } from '../dispatch/main-command.js';
import { withProcessIo } from './process-io.js';

const loadProbe = () => import('../extensions/probe-extensions.js');

/** Runs the command in the arguments of this process. @returns the exit code */
export const runInProcess = ({ loadAgentFactory, commands }: CliOptions): Promise<number> =>
  withProcessIo(
    async (io) => {
      const [argv, { env }] = [process.argv.slice(2), process];
      if (env[PROBE_VARIABLE] !== undefined) return (await loadProbe()).answerProbe(env['STEPPE_EXTENSIONS'] ?? '');
      return runCli(
        argv,
        { ...io, probeExtensions: async (paths) => (await loadProbe()).probeExtensions(paths) },
        commands,
      );
    },
    async (args) => {
      // The program comes first, because it may prepare the process for loading the agent.
      const createAgent = await loadAgentFactory();
      const { runAgentCommand } = await import('@steppe/agent');
      const dev = args.some((arg) => /^--?dev\b/.test(arg)) ? await import('../setup/dev-warning.js') : undefined;
      return runAgentCommand(args, process, (config, ...rest) => {
        const warning = dev?.devWarning(config, process.env);
        if (warning !== undefined) process.stderr.write(`==> WARNING: ${warning}\n`);
        return createAgent(config, ...rest);
      });
    },
  );
