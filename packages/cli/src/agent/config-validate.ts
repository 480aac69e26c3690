import { validateTls } from '@steppe/agent-core/internal';
import { diskFiles, machineInterfaces, type AgentConfig } from '@steppe/config';
import { loadForValidation } from '@steppe/config/internal';
import { resolveModule } from '@steppe/extension/internal';
import { errorMessage } from '@steppe/values';
import { availableParallelism } from 'node:os';
import { defineCommand, UsageError, type Command } from '../shared/command.js';

export const createConfigValidate = (program: 'steppe' | 'steppe-worker'): Command =>
  defineCommand({
    flags: {},
    takes: '<file or directory>...',
    help: 'Checks configuration files and directories as an agent does when it starts, but runs no extensions.',
    run: async ({ args, io }) => {
      if (args.length === 0) throw new UsageError('Must specify at least one config file or directory');
      try {
        const { config, warnings } = loadForValidation(
          { flags: { config: args }, environment: io.environment },
          { files: diskFiles, interfaces: machineInterfaces, cpuCount: availableParallelism() },
        );
        if (program === 'steppe-worker' && config.server.enabled)
          throw new Error('it enables the server role, which steppe-worker does not have');
        const ofTls = validateTls(config, Date.now()).map((warning) => `WARNING: ${warning}`);
        for (const warning of [...warnings, ...ofTls, ...missingExtensions(config)]) io.writeError(`${warning}\n`);
      } catch (error) {
        throw new Error(`Configuration is not valid: ${errorMessage(error)}`, { cause: error });
      }
      io.writeOut('Configuration is valid!\n');
      return 0;
    },
  });

export const configValidate = createConfigValidate('steppe');

/** Only warnings, because the files may be meant for another machine. */
function missingExtensions({ extension }: AgentConfig): readonly string[] {
  return extension.flatMap((block) => {
    try {
      resolveModule(block);
      return [];
    } catch (error) {
      return [`WARNING: extension "${block.name}": ${errorMessage(error)}`];
    }
  });
}
