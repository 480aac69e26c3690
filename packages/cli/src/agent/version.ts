import { versionText } from '@steppe/agent-core/internal';
import { defineCommand } from '../shared/command.js';

export const version = defineCommand({
  flags: {},
  takes: '',
  help: 'Prints the versions of Steppe and of its agent API.',
  run: async ({ io }) => {
    io.writeOut(versionText());
    return 0;
  },
});
