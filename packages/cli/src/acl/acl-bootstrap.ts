import { withErrorPrefix } from '@steppe/values/internal';
import { CLIENT_FLAGS, createCommandClient, defineCommand } from '../shared/command.js';
import { formatted, OUTPUT_FLAGS } from '../shared/output-formats.js';
import { readSecret } from '../shared/read-input.js';
import { tokenDetails } from './acl-format.js';

export const aclBootstrap = defineCommand({
  flags: { ...CLIENT_FLAGS, ...OUTPUT_FLAGS },
  takes: '[<secret file, or ->]',
  help: 'Creates the first management token.',
  run: async ({ flags, args, io }) => {
    const [path] = args;
    const BootstrapSecret = path === undefined ? '' : await readSecret(path, io);
    const token = await withErrorPrefix('Error bootstrapping: ', () =>
      createCommandClient({ flags, io }).put('/v1/acl/bootstrap', {}, { BootstrapSecret }),
    );
    io.writeOut(formatted(flags, token) ?? tokenDetails(token));
    return 0;
  },
});
