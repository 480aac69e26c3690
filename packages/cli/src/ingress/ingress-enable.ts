import { DEFAULT_QUOTA, enableIngress, INGRESS_DEFAULTS, TRUSTS } from '@steppe/apps/internal';
import type { FlagTable } from '@steppe/values';
import { resolveNodeId } from '../node/node-lookup.js';
import { defineCommand } from '../shared/command.js';
import { positiveDuration } from '../shared/duration-flag.js';
import { readText } from '../shared/read-input.js';
import { changeIngress, COMMON_FLAGS } from './change-ingress.js';

const FLAGS = {
  ...COMMON_FLAGS,
  email: {
    kind: 'string',
    usage: 'contact address of the ACME account; Let’s Encrypt needs none, and sends no warnings of expiry',
  },
  image: { kind: 'string', usage: `image of Traefik; initially ${INGRESS_DEFAULTS.image} if the node runs containers` },
  program: {
    kind: 'string',
    usage:
      'name or path of Traefik on the node, below /usr or another directory that its sandbox has; initially traefik if the node runs no containers',
  },
  update: {
    kind: 'bool',
    usage:
      'try the Traefik that is now at the same path or tag, or the default image of this release, and restart with it if it differs',
  },
  node: {
    kind: 'string',
    value: 'node id or prefix',
    usage: 'node that the domains lead to, and to which the ingress moves; initially the oldest one that is ready',
  },
  'acme-server': {
    kind: 'string',
    value: 'url',
    usage: 'directory of an ACME server; initially that of Let’s Encrypt',
  },
  'acme-ca': { kind: 'string', value: 'file', usage: 'PEM file of the CA of that server' },
  'read-timeout': {
    kind: 'string',
    value: 'duration',
    usage: `time in which a visitor must send a whole request, or 0 for any; initially ${INGRESS_DEFAULTS.readTimeout}`,
  },
  'response-timeout': {
    kind: 'string',
    value: 'duration',
    usage: 'time in which an app must begin its response, or 0 for any; initially 0',
  },
  'trusted-proxies': {
    kind: 'strings',
    value: 'addresses',
    usage: 'addresses or ranges, separated by commas, whose X-Forwarded headers are passed on; initially none',
  },
  memory: {
    kind: 'int',
    usage: `memory of the proxy in MiB; initially ${INGRESS_DEFAULTS.memory}, or at most 40% of the node’s`,
  },
  'request-log': {
    kind: 'bool',
    usage:
      'log the requests of the apps in all namespaces, for `app logs -requests` and `app status`; -request-log=false turns that off; initially off',
  },
  'max-routes': { kind: 'int', usage: `routes that this namespace may have; initially ${DEFAULT_QUOTA.routes}` },
  'max-tags-kib': { kind: 'int', usage: `size of all its tags in KiB; initially ${DEFAULT_QUOTA.tagsKib}` },
  'max-domains': { kind: 'int', usage: `domains that it may have; initially ${DEFAULT_QUOTA.domains}` },
  'max-orders': {
    kind: 'int',
    usage: `orders of new certificates that it may place in an hour; initially ${DEFAULT_QUOTA.orders}`,
  },
  trust: {
    kind: 'strings',
    value: 'name',
    usage: `what its tags may do beyond the harmless options, separated by commas: ${TRUSTS.join(', ')}, or none; initially none`,
  },
} as const satisfies FlagTable;

export const ingressEnable = defineCommand({
  flags: FLAGS,
  takes: '',
  help: 'Runs Traefik on the ports 80 and 443 of one node, and lets it serve the domains of the apps in a namespace, with certificates from an ACME server whose terms you thereby accept. Run it for each namespace. It also updates the ingress, and moves it with -node. With -update, it updates Traefik too. Settings carry over to later runs.',
  run: async ({ flags, io }) => {
    const { email, image, program, node, memory, 'acme-ca': caFile } = flags;
    const trust = splitLists(flags.trust)?.map((each) => each.toLowerCase());
    const request = {
      image,
      program,
      node,
      updatesTraefik: flags.update === true,
      ca: caFile === undefined ? undefined : { name: caFile, text: caFile && (await readText(caFile, io)) },
      settings: {
        email,
        server: flags['acme-server'],
        readTimeout: parseTimeout('-read-timeout', flags['read-timeout']),
        responseTimeout: parseTimeout('-response-timeout', flags['response-timeout']),
        trustedProxies: splitLists(flags['trusted-proxies']),
        memory,
        requestLog: flags['request-log'],
      },
      policy: {
        routes: flags['max-routes'],
        tagsKib: flags['max-tags-kib'],
        domains: flags['max-domains'],
        orders: flags['max-orders'],
        trust: trust?.join() === 'none' ? [] : trust,
      },
    };
    return changeIngress({ flags, io }, (session) =>
      enableIngress(session, { ...request, findNode: (given) => resolveNodeId(session.client, given) }),
    );
  },
});

const splitLists = (lists: readonly string[] | undefined): string[] | undefined =>
  lists?.flatMap((each) => each.split(/[\s,]+/)).filter(Boolean);

function parseTimeout(flag: string, text: string | undefined): string | undefined {
  if (text !== undefined && !/^0[smh]?$/.test(text)) positiveDuration(flag, text);
  return text;
}
