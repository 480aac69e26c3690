import { diskFiles, loadAgentConfig, machineInterfaces } from '@steppe/config';
import { errorMessage } from '@steppe/domain';
import { availableParallelism } from 'node:os';
import { defineCommand, UsageError } from '../shared/command.js';

export const configValidate = defineCommand({
  flags: {},
  takes: '<file or directory>...',
  help: 'Checks configuration files and directories as an agent does when it starts.',
  run: async ({ args, io }) => {
    if (args.length === 0) throw new UsageError('Must specify at least one config file or directory');
    try {
      const { warnings } = loadAgentConfig(
        { flags: { config: args }, environment: io.environment },
        { files: diskFiles, interfaces: machineInterfaces, cpuCount: availableParallelism() },
      );
      for (const warning of warnings) io.writeError(`${warning}\n`);
    } catch (error) {
      throw new Error(`Configuration is not valid: ${errorMessage(error)}`, { cause: error });
    }
    io.writeOut('Configuration is valid!\n');
    return 0;
  },
});
