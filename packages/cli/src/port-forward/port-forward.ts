import { abortable, AbortScope, onAbort } from '@steppe/runtime/internal';
import { goQuote } from '@steppe/values';
import { joinHostPort, withErrorPrefix, unbracketHost } from '@steppe/values/internal';
import { once } from 'node:events';
import { createServer, isIP } from 'node:net';
import { CLIENT_FLAGS, createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { untilInterrupted } from '../shared/until-interrupted.js';
import { Forwarder } from './forwarder.js';
import { parsePortRequest, type PortMapping } from './port-mappings.js';
import { findAllocTarget, findJobTarget } from './targets.js';

export const portForward = defineCommand({
  flags: {
    ...CLIENT_FLAGS,
    job: {
      kind: 'string',
      value: 'job',
      usage: 'in place of an allocation: use a running one of this job, and follow its replacements',
    },
    group: { kind: 'string', usage: 'with -job: use an allocation of this group' },
    bind: { kind: 'string', usage: 'local IP address to listen on; default 127.0.0.1' },
  },
  takes: '<allocation id or prefix> [<port>...]',
  help: 'Forwards local TCP ports to the declared ports of an allocation, by default to all. Name a port by its label or number; 8080:http also chooses the local port.',
  run: async ({ flags, args, io }) => {
    const { job, group, bind = '127.0.0.1' } = flags;
    const host = unbracketHost(bind);
    const name = job ?? args[0] ?? '';
    if (name === '') throw new UsageError('This command takes an allocation, or -job with a job');
    if (job === undefined && !/^[\da-f-]+$/i.test(name))
      throw new UsageError(`${goQuote(name)} is not the ID of an allocation. For a job, use -job`);
    if (group !== undefined && job === undefined) throw new UsageError('-group can only be used with -job');
    if (isIP(host) === 0) throw new UsageError(`-bind must be an IP address, got ${goQuote(host)}`);
    const ports = args.slice(job === undefined ? 1 : 0).map(parsePortRequest);
    const client = createCommandClient({ flags, io });
    const target = await (job === undefined
      ? findAllocTarget(client, name, ports)
      : findJobTarget(client, { job, group }, ports));
    await untilInterrupted(io, async (interrupted) => {
      const scope = new AbortScope({ signals: [interrupted] });
      const forwarder = new Forwarder({ client, target, io, scope });
      try {
        const lines: string[] = [];
        for (const mapping of target.mappings) {
          if (lines.length === 0) await withErrorPrefix('Error forwarding: ', () => forwarder.check(mapping));
          const address = await listen(forwarder, mapping, { host, scope });
          lines.push(`Forwarding ${address} to port ${goQuote(mapping.label)} of ${target.describe(mapping.group)}\n`);
        }
        if (!host.startsWith('127.') && host !== '::1') {
          io.writeError(`Warning: anyone who can reach ${host} can use these ports, without a token\n`);
        }
        io.writeOut(lines.join(''));
        await abortable(target.watch({ io, signal: scope.signal }), scope.signal);
      } finally {
        scope.abort();
      }
    });
    return 0;
  },
});

/** Accepts connections until the scope aborts. @returns the local address */
async function listen(
  forwarder: Forwarder,
  mapping: PortMapping,
  { host, scope }: { readonly host: string; readonly scope: AbortScope },
): Promise<string> {
  const server = createServer(
    { allowHalfOpen: true, noDelay: true },
    (local) => void forwarder.forward(local, mapping),
  );
  await withErrorPrefix(`Error opening a local port for ${goQuote(mapping.label)}: `, () =>
    once(server.listen({ host, port: mapping.local }), 'listening'),
  );
  const address = server.address();
  server.on('error', (error) => scope.abort(error));
  onAbort(scope.signal, () => server.close());
  return typeof address === 'string' ? address : joinHostPort(host, address?.port ?? mapping.local);
}
