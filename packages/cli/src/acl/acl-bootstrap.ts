import { withErrorPrefix } from '@steppe/values/internal';
import { CLIENT_FLAGS, createCommandClient, defineCommand } from '../shared/command.js';
import { formatted, OUTPUT_FLAGS } from '../shared/output-formats.js';
import { readSecret } from '../shared/read-input.js';
import { tryQuery } from '../shared/try-query.js';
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
    // A reset revokes nothing, because other regions may replicate with the earlier token.
    const client = createCommandClient({ flags: { ...flags, token: token.SecretID }, io });
    const tokens = await tryQuery((signal) => client.get('/v1/acl/tokens', {}, { signal }));
    for (const { AccessorID, Name } of tokens ?? []) {
      if (Name !== token.Name || AccessorID === token.AccessorID) continue;
      io.writeError(
        `Warning: an earlier bootstrap token is still valid. If it is lost, and no region replicates with it, run "steppe acl token delete ${AccessorID}"\n`,
      );
    }
    return 0;
  },
});
