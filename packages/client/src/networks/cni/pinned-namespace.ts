import type { Clock } from '@steppe/runtime';
import { stat } from 'node:fs/promises';
import { currentBoot } from '../../alloc/boot.js';
import { runProgram } from '../../host/run-program.js';
import { readLinks, readNamespaces } from '../links.js';

/**
 * A group's namespace under a name of its own. The bind mount keeps it alive after its pause container has died, so
 * that plugins can still look up what they have to release.
 */
export class PinnedNamespace {
  readonly path: string;
  readonly #name: string;

  constructor(allocId: string) {
    this.#name = `cni-${allocId}`;
    this.path = `/var/run/netns/${this.#name}`;
  }

  async pin(source: string): Promise<void> {
    await this.unpin();
    const script = 'ip link set dev lo up && ip netns attach "$0" $$';
    await runProgram('nsenter', [`--net=${source}`, '--', 'sh', '-c', script, this.#name]);
  }

  async unpin(): Promise<void> {
    if ((await readNamespaces(runProgram)).includes(this.#name))
      await runProgram('ip', ['netns', 'delete', this.#name]);
  }

  /** Sends a gratuitous ARP and its IPv6 equivalent, which the kernel does when the MAC address is set. */
  async announce(link: string): Promise<void> {
    const script = `for file in /proc/sys/net/ipv4/conf/"$0"/arp_notify /proc/sys/net/ipv6/conf/"$0"/ndisc_notify; do echo 1 >"$file"; done
      set -- $(ip -brief link show dev "$0") && ip link set dev "$0" address "$3"`;
    await runProgram('nsenter', [`--net=${this.path}`, '--', 'sh', '-c', script, link]);
  }

  async hasInterface(name: string): Promise<boolean> {
    return (await readLinks(runProgram, this.#name)).some((link) => link.name === name);
  }
}

/** The kernel reuses the number of a namespace, but not while it is pinned. @returns `undefined` if the path is gone */
export async function readNamespaceId(path: string, clock: Clock): Promise<string | undefined> {
  const stats = await stat(path).catch(() => undefined);
  return stats && `${currentBoot(clock).id}/${stats.dev}/${stats.ino}`;
}
