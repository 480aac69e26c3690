import { withErrorPrefix } from '@steppe/values/internal';
import { CLIENT_FLAGS, createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { formatted, OUTPUT_FLAGS } from '../shared/output-formats.js';

export const nodeIntroCreate = defineCommand({
  flags: {
    ...CLIENT_FLAGS,
    ...OUTPUT_FLAGS,
    'node-name': { kind: 'string', usage: 'name of the node that the token admits; default any' },
    'node-pool': { kind: 'string', usage: 'pool that the token admits nodes to; default "default"' },
    ttl: { kind: 'string', usage: 'lifetime of the token, such as 10m; the servers have a default and a maximum' },
  },
  takes: '',
  help:
    'Creates a token with which new client nodes can register. An agent reads it from -client-intro-token, ' +
    'NOMAD_CLIENT_INTRO_TOKEN, or intro_token.jwt in its state directory.',
  run: async ({ flags, args, io }) => {
    if (args.length > 0) throw new UsageError('This command takes no arguments');
    const body = { NodeName: flags['node-name'] ?? '', NodePool: flags['node-pool'] ?? '', TTL: flags.ttl || 0 };
    const reply = await withErrorPrefix('Error generating introduction token: ', () =>
      createCommandClient({ flags, io }).put('/v1/acl/identity/client-introduction-token', {}, body),
    );
    io.writeOut(formatted(flags, reply) ?? `Successfully generated client introduction token:\n\n${reply.JWT}\n`);
    return 0;
  },
});
