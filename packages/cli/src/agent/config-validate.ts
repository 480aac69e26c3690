import { lacksClusterKey, NO_CLUSTER_KEY, validateTls } from '@steppe/agent-core/internal';
import { diskFiles, machineInterfaces, type AgentConfig, type LoadedConfig } from '@steppe/config';
import { loadForValidation } from '@steppe/config/internal';
import { resolveModule } from '@steppe/extension/internal';
import { isFromSetup } from '@steppe/operations/diagnosis/internal';
import { errorMessage } from '@steppe/values';
import { availableParallelism } from 'node:os';
import { AGENT_DEFAULTS } from '../defaults/agent-defaults.js';
import { describeDefault, appliesByDefault } from '../defaults/safe-default.js';
import { TASK_DEFAULTS } from '../defaults/task-defaults.js';
import { defineCommand, UsageError, type Command } from '../shared/command.js';

export const createConfigValidate = (program: 'steppe' | 'steppe-worker'): Command =>
  defineCommand({
    flags: {},
    takes: '<file or directory>...',
    help: "Checks configuration files and directories as an agent does when it starts, but runs no extensions. For files that were written by hand, it also names the defaults that are stricter than Nomad's.",
    run: async ({ args, io }) => {
      if (args.length === 0) throw new UsageError('Must specify at least one config file or directory');
      try {
        const loaded = loadForValidation(
          { flags: { config: args }, environment: io.environment },
          { files: diskFiles, interfaces: machineInterfaces, cpuCount: availableParallelism() },
        );
        const { config, warnings } = loaded;
        if (program === 'steppe-worker' && config.server.enabled)
          throw new Error('it enables the server role, which steppe-worker does not have');
        const tlsWarnings = validateTls(config, Date.now()).map((warning) => `WARNING: ${warning}`);
        // A missing key is only a warning, because it may come from a flag, or from a file that only the real machine
        // has.
        const keyWarnings = lacksClusterKey(config) ? [`WARNING: The agent would not start: ${NO_CLUSTER_KEY}`] : [];
        for (const warning of [...warnings, ...tlsWarnings, ...keyWarnings, ...missingExtensions(config)])
          io.writeError(`${warning}\n`);
        if (!config.files.every(isFromSetup)) io.writeError(describeStricterDefaults(loaded));
      } catch (error) {
        throw new Error(`Configuration is not valid: ${errorMessage(error)}`, { cause: error });
      }
      io.writeOut('Configuration is valid!\n');
      return 0;
    },
  });

export const configValidate = createConfigValidate('steppe');

function describeStricterDefaults(loaded: LoadedConfig): string {
  const rules = [...AGENT_DEFAULTS, ...TASK_DEFAULTS].filter((each) => appliesByDefault(each, loaded));
  const items = [...new Set(rules.map(describeDefault))].map((text) => `  * ${text}\n`).join('');
  return items && `NOTE: These defaults are stricter than Nomad's:\n${items}`;
}

/** Missing extensions are only warnings, because the files may be meant for another machine. */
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
