import type { ApiClient, Node } from '@steppe/api';
import { unlessMissing } from '@steppe/api/internal';
import {
  DEFAULT_MEMORY,
  hasIssuerTask,
  INGRESS,
  INGRESS_JOB,
  ingressText,
  listController,
  registerJob,
  versionIn,
  type IngressSettings,
} from '@steppe/apps/internal';
import { errorMessage } from '@steppe/values';
import { oneLine, withErrorPrefix } from '@steppe/values/internal';
import { BlockList, isIPv6 } from 'node:net';
import { hashTree, sendUploads, uploadSource } from '#workstation';
import { warnTo } from '../app/event-printer.js';
import { defineCommand } from '../shared/command.js';
import { openIngress, proxyMemoryOf, runIngress } from './change-ingress.js';
import { FLAGS, programOf, readChanges } from './ingress-flags.js';
import { chooseNode, deleteSpareVolumes, ensureVolume, findRunning, takeOverStorage } from './ingress-move.js';
import { awaitStopped, fitMemory, tryProgram } from './ingress-preflight.js';
import { readNamespaceChanges, withNamespaceChanges } from './namespace-flags.js';
import { readPlace, requireOwnSettings } from './stored-ingress.js';
import { updateTraefik } from './traefik-update.js';

const MAX_MEMORY_SHARE = 0.4;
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

export const ingressEnable = defineCommand({
  flags: FLAGS,
  takes: '',
  help: 'Runs Traefik on the ports 80 and 443 of one node, and lets it serve the domains of the apps in a namespace, with certificates from an ACME server whose terms you thereby accept. Run it for each namespace. It also updates the ingress, and moves it with -node. With -update, it updates Traefik too. Settings carry over to later runs.',
  run: async ({ flags, io }) => {
    const warn = warnTo(io);
    const changes = await readChanges(flags, io);
    const ownChanges = readNamespaceChanges(flags);
    const ingress = await openIngress({ flags, io });
    const { client, namespace, job, others } = ingress;
    if ((await unlessMissing(client.get('/v1/namespace/{name}', { name: namespace }))) === undefined)
      throw new Error(`There is no namespace "${namespace}".`);
    const place = await readPlace(client, job);
    const earlier = requireOwnSettings(job, place.volume?.Name);
    const node = await chooseNode(client, flags.node, place.volume?.NodeID);
    const program = programOf(flags, earlier, node);
    await ensureNamespace(client);
    const controller = await sendController(client, node, earlier, warn);
    // A namespace that has left the ingress takes its share and its trust along.
    const keptTerms = earlier?.terms?.filter((each) =>
      each.namespace === namespace ? ingress.isEnabled : others.includes(each.namespace),
    );
    let settings: IngressSettings = {
      email: '',
      server: '',
      ca: '',
      ...earlier,
      ...changes,
      ...program,
      namespaces: [...others, namespace].toSorted(),
      terms: withNamespaceChanges(keptTerms, namespace, ownChanges),
      controller,
    };
    await awaitStopped(client, node.ID, io);
    const running = job && (await findRunning(client));
    const isMove = job !== undefined && place.volume?.NodeID !== node.ID;
    if (isMove) settings = { ...settings, version: undefined };
    if (flags.update === true)
      settings = await updateTraefik(client, settings, { nodeId: node.ID, runningId: running?.ID }, io);
    else if (running?.NodeID === node.ID && program.source !== earlier?.source && flags.detach !== true) {
      const tried = await tryProgram(client, settings, { nodeId: node.ID, pullsAgain: false }, io);
      settings = { ...settings, version: versionIn(tried ?? '') };
    }
    if (controller && earlier && running && (earlier.controller === undefined || (isMove && hasIssuerTask(earlier))))
      await takeOverStorage(client, running.ID, earlier, warn);
    if (settings.server === '' && /[@.]example\.(?:com|net|org)$/i.test(flags.email ?? ''))
      warn('Let’s Encrypt refuses an -email at a domain for examples; pass your own address, or -email= for none');
    const wanted = {
      nodeId: node.ID,
      volume: await ensureVolume(client, place, node),
      // Without a flag, it keeps what it has, because a change would restart it.
      memory:
        settings.memory ??
        (earlier?.controller !== undefined && running?.NodeID === node.ID ? proxyMemoryOf(job) : defaultMemory(node)),
      autoRevert: !isMove || running !== undefined,
      hasCanary: running !== undefined && running.NodeID !== node.ID && flags.detach !== true,
    };
    const placement = settings.memory === undefined ? await fitMemory(client, settings, wanted) : wanted;
    if (settings.memory === undefined && placement.memory < DEFAULT_MEMORY)
      warn(
        `for lack of room, the proxy has ${placement.memory} MiB, for about ${6 * placement.memory} open connections; -memory changes that`,
      );
    const code = await runIngress(ingress, settings, placement, { flags, io });
    if (code !== 0) return code;
    const address = node.Attributes?.['unique.network.ip-address'] ?? '';
    io.writeOut(
      `\n${oneLine(`The ingress ${flags.detach === true ? 'will serve' : 'serves'} the namespaces ${settings.namespaces.join(', ')}. Point their domains at the node ${node.Name} (${address}), and open its ports 80 and 443.`)}\n`,
    );
    if (isPrivate(address))
      io.writeOut(
        'That address is private. Public domains need the public address that leads to this node, which a cloud shows in its console.\n',
      );
    if (placement.hasCanary) {
      // A later change can be rolled back only to a version without a canary.
      const { JobModifyIndex } = await client.get('/v1/job/{id}', INGRESS_JOB);
      await registerJob(
        client,
        ingressText(settings, { ...placement, hasCanary: false, autoRevert: false }),
        JobModifyIndex,
      );
    }
    if (flags.detach !== true) await deleteSpareVolumes(client, place, placement.volume, warn);
    return 0;
  },
});

function isPrivate(address: string): boolean {
  const familyOf = (each: string): 'ipv4' | 'ipv6' => (isIPv6(each) ? 'ipv6' : 'ipv4');
  const list = new BlockList();
  for (const [base = '', bits] of PRIVATE_RANGES.map((range) => range.split('/')))
    list.addSubnet(base, Number(bits), familyOf(base));
  return list.check(address, familyOf(address));
}

const defaultMemory = ({ NodeResources }: Node): number =>
  Math.min(DEFAULT_MEMORY, Math.floor((NodeResources?.Memory?.MemoryMB ?? Infinity) * MAX_MEMORY_SHARE));

const ensureNamespace = (client: ApiClient): Promise<void> =>
  withErrorPrefix(`Error creating the namespace ${INGRESS}: `, async () => {
    if ((await unlessMissing(client.get('/v1/namespace/{name}', { name: INGRESS }))) === undefined)
      await client.put(
        '/v1/namespace/{name}',
        { name: INGRESS },
        { Name: INGRESS, Description: 'The proxy of `steppe ingress`' },
      );
  });

/** Uploads the controller. `undefined` if the ingress has to do without, which is an error once it has had one. */
async function sendController(
  client: ApiClient,
  node: Node,
  earlier: IngressSettings | undefined,
  warn: (text: string) => void,
): Promise<IngressSettings['controller']> {
  const without = (cause: string): undefined => {
    if (earlier?.controller !== undefined) throw new Error(`The controller of the ingress cannot run: ${cause}.`);
    warn(`the ingress has no controller, so it routes by tags alone, also to unhealthy instances: ${cause}`);
  };
  if ((await unlessMissing(client.get('/v1/steppe/ingress', {}))) === undefined)
    return without('the servers need an upgrade');
  if (node.Attributes?.['driver.node.isolation']?.includes('sandbox') !== true)
    return without(`the node ${oneLine(node.Name)} has no sandbox for the node driver`);
  let files;
  try {
    files = listController();
  } catch (error) {
    return earlier?.controller ?? without(errorMessage(error));
  }
  const upload = await hashTree('controller', files);
  await sendUploads({ client, report: () => undefined }, [upload]);
  return { source: uploadSource(upload), module: files.module, isIssuer: true };
}
