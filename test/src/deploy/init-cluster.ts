import { eventually } from '@steppe/testing';
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { ADDRESSES, PageReader } from '../docs/page-reader.js';
import { TestHosts } from '../docs/test-hosts.js';
import { countAnswersDuring } from './load.js';

/** The build needs the real npm, and not its stand-in. */
export const DEPLOY = 'env PATH="${PATH#*:}" steppe deploy';

interface LoadOptions {
  /** The file of the CA to trust; default: that of the cluster. */
  readonly ca?: string;
  /** Reports each success as `ok`, and pauses after it. */
  readonly isOnlyStatus?: boolean;
  /** The host that sends the requests; default: the workstation, which private ports do not admit. */
  readonly from?: string;
}

/** Machines that are set up with `steppe init` and `steppe join`, and a workstation with a management token. */
export class InitCluster {
  readonly hosts = new TestHosts();
  readonly reader = new PageReader(this.hosts);
  #lastServer = ADDRESSES['server-1'];

  /** @param node - another Node.js for all machines */
  async start({
    hasThreeServers = false,
    node,
  }: {
    readonly hasThreeServers?: boolean;
    readonly node?: string;
  } = {}): Promise<void> {
    const { reader } = this;
    await this.hosts.create(
      Object.fromEntries(Object.entries(ADDRESSES).filter(([name]) => hasThreeServers || !/^server-[23]/.test(name))),
    );
    if (node !== undefined) await reader.on('server and client and workstation', `ln -sf ${node} /usr/local/bin/node`);
    await reader.on('server and workstation', 'ln -s /run/shared/server/main.mjs /usr/local/bin/steppe');
    await reader.on('client', 'ln -s /run/shared/worker/main.mjs /usr/local/bin/steppe');
    await this.steppe('init', 'server-1');
    await reader.on('server-1', 'cp /etc/steppe/server-keys/{ca.pem,management.token} /run/shared');
    if (hasThreeServers) {
      await this.steppe('join 10.0.0.11 SERVER_TOKEN', 'server-2 and server-3');
      await eventually(async () =>
        assert.equal((await this.steppe('operator raft list-peers', 'server-1')).match(/ true /g)?.length, 3),
      );
      this.#lastServer = ADDRESSES['server-2'];
    }
    await this.steppe('connection export -management /run/shared/connection.json', 'server-1');
    await this.steppe('connection import /run/shared/connection.json');
  }

  /** Runs a command once: with `env`, the reader does not repeat one that fails. */
  steppe(line: string, host = 'workstation'): Promise<string> {
    return this.reader.on(host, `env steppe ${line}`);
  }

  async joinClient(name: string, server = ADDRESSES['server-1']): Promise<void> {
    await this.steppe(`join -no-start ${server} CLIENT_TOKEN`, name);
    // Hosts share the cgroups of the real machine.
    const edit = `s/^client {/&\\n  cgroup_parent = "deploy-${randomUUID()}"/`;
    await this.reader.on(name, `sed -i '${edit}' /etc/steppe/worker.hcl; steppe start`);
    await eventually(async () => assert.match(await this.steppe('node status'), new RegExp(`${name} .* ready`)));
  }

  /** @param target - a URL, or a service and a path such as `shop/version` @returns the distinct answers and errors */
  async underLoad(target: string, work: () => Promise<void>, options?: LoadOptions): Promise<unknown> {
    return [...(await this.countAnswers(target, work, options)).keys()];
  }

  countAnswers(
    target: string,
    work: () => Promise<void>,
    { ca = '/run/shared/ca.pem', isOnlyStatus = false, from = 'workstation' }: LoadOptions = {},
  ): Promise<ReadonlyMap<string, number>> {
    const environment = `NODE_EXTRA_CA_CERTS=${ca} TOKEN=$(cat /run/shared/management.token) ONLY_STATUS=${isOnlyStatus ? 1 : ''}`;
    const send = (program: string): Promise<string> =>
      this.reader.on(from, `env ${environment} ${program} '${target}' https://${this.#lastServer}:4646`);
    return countAnswersDuring(work, send);
  }
}
