import type { ApiClient, Node } from '@steppe/api';
import type { IngressSession } from '@steppe/apps/internal';
import { INGRESS_JOB, OUTER_ADDRESS_ATTRIBUTE } from '@steppe/domain/internal';
import type { FlagValues } from '@steppe/values';
import { oneLine } from '@steppe/values/internal';
import { BlockList, isIPv6 } from 'node:net';
import { eventPrinter } from '../app/event-printer.js';
import { MONITOR_FLAGS, reportEvaluation } from '../eval/report-evaluation.js';
import type { CliIo } from '../shared/cli-io.js';
import { CLIENT_FLAGS, connectionOf, createCommandClient } from '../shared/command.js';

export const COMMON_FLAGS = { ...CLIENT_FLAGS, ...MONITOR_FLAGS } as const;
const PRIVATE_RANGES = [
  '10.0.0.0/8',
  '172.16.0.0/12',
  '192.168.0.0/16',
  '100.64.0.0/10',
  '127.0.0.0/8',
  '169.254.0.0/16',
  'fc00::/7',
  'fe80::/10',
  '::1/128',
];

interface Context {
  readonly flags: FlagValues<typeof COMMON_FLAGS>;
  readonly io: CliIo;
}

export const createIngressClient = ({ flags, io }: Context): ApiClient =>
  createCommandClient({ flags: { ...flags, namespace: INGRESS_JOB.namespace }, io });

/** Prints the events of a change, monitors its evaluation, and resolves with the exit code. */
export async function changeIngress(
  context: Context,
  change: (session: IngressSession) => Promise<void>,
): Promise<number> {
  const { flags, io } = context;
  const namespace = connectionOf(context).namespace || 'default';
  const client = createIngressClient(context);
  const print = eventPrinter(io);
  let code = 0;
  await change({
    client,
    namespace,
    isDetached: flags.detach === true,
    report: (event) => {
      if (event.type === 'progress') io.writeOut(`${event.message}\n`);
      else if (event.type === 'enabled') printEnabled(event.namespaces, event.node, context);
      else print(event);
    },
    follow: async (EvalID, kind) => {
      code = await reportEvaluation(client, { EvalID }, { flags, io, isDeploying: kind === 'run' });
      // Otherwise the output could end with the success of a rollback.
      if (code !== 0 && kind === 'run') io.writeError('\nThe change of the ingress has not succeeded.\n');
      return code === 0;
    },
  });
  return code;
}

function printEnabled(namespaces: readonly string[], node: Node, { flags, io }: Context): void {
  const address = node.Attributes?.[OUTER_ADDRESS_ATTRIBUTE] ?? node.Attributes?.['unique.network.ip-address'] ?? '';
  io.writeOut(
    `\n${oneLine(`The ingress ${flags.detach === true ? 'will serve' : 'serves'} the namespaces ${namespaces.join(', ')}. Point their domains at the node ${node.Name} (${address}), and open its ports 80 and 443.`)}\n`,
  );
  if (isPrivate(address))
    io.writeOut(
      'That address is private. Public domains need the public address that leads to this node, which a cloud shows in its console.\n',
    );
}

function isPrivate(address: string): boolean {
  const familyOf = (each: string): 'ipv4' | 'ipv6' => (isIPv6(each) ? 'ipv6' : 'ipv4');
  const list = new BlockList();
  for (const [base = '', bits] of PRIVATE_RANGES.map((range) => range.split('/')))
    list.addSubnet(base, Number(bits), familyOf(base));
  return list.check(address, familyOf(address));
}
