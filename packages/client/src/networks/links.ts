import { decodeJson, lenient } from '@steppe/domain/decoding/internal';
import * as v from 'valibot';
import type { RunProgram } from '../host/run-program.js';

/** A network interface. */
export interface Link {
  readonly index: number;
  readonly name: string;
  /** Such as `bridge` or `veth`; empty for hardware and loopback. */
  readonly kind: string;
  readonly mac: string;
  readonly alias: string;
  readonly isUp: boolean;
  /** The bridge that it is a port of; empty if none. */
  readonly master: string;
  readonly isHairpin: boolean;
  /** IPv4 addresses, without the length of the prefix. */
  readonly addresses: readonly string[];
}

const { flag, list, object, text } = lenient;

/** The output of `ip -j -d address`, which has empty objects for what a filter leaves out. */
const LINKS = list(
  v.object({
    ifindex: v.number(),
    ifname: v.string(),
    address: text,
    ifalias: text,
    flags: list(v.string()),
    master: text,
    linkinfo: object({ info_kind: text, info_slave_data: object({ hairpin: flag }) }),
    addr_info: list(object({ family: text, local: text })),
  }),
);
const NAMESPACES = list(v.object({ name: v.string() }));

/** @param namespace - name of a namespace of `ip netns`; default: the node's */
export async function readLinks(run: RunProgram, namespace?: string): Promise<readonly Link[]> {
  const inside = namespace === undefined ? [] : ['-n', namespace];
  return (await runIp(run, [...inside, '-d', 'address', 'show'], LINKS)).map((link) => ({
    index: link.ifindex,
    name: link.ifname,
    kind: link.linkinfo.info_kind,
    mac: link.address,
    alias: link.ifalias,
    isUp: link.flags.includes('UP'),
    master: link.master,
    isHairpin: link.linkinfo.info_slave_data.hairpin,
    addresses: link.addr_info.flatMap(({ family, local }) => (family === 'inet' ? [local] : [])),
  }));
}

/** The names of the namespaces of `ip netns`. */
export async function readNamespaces(run: RunProgram): Promise<readonly string[]> {
  return (await runIp(run, ['netns', 'list'], NAMESPACES)).map(({ name }) => name);
}

async function runIp<T>(run: RunProgram, args: readonly string[], schema: v.GenericSchema<unknown, T>): Promise<T> {
  // It prints nothing instead of an empty list.
  return decodeJson(schema, (await run('ip', ['-j', ...args])).trim() || '[]', { subject: 'the output of ip' });
}
