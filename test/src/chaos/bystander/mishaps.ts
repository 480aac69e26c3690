// What befalls an app that nobody watches. It has two instances, and the ingress runs on client-1.
import { eventually } from '@steppe/testing';
import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
import { ADDRESSES } from '../../docs/page-reader.js';
import type { IngressCluster } from '../../ingress/ingress-cluster.js';

interface Mishap {
  /** Brings the app into the situation, before requests are counted. */
  readonly prepare?: (app: WatchedApp) => Promise<void>;
  readonly strike: (app: WatchedApp) => Promise<void>;
  readonly undo?: (app: WatchedApp) => Promise<void>;
  /** Whether requests may fail, as those do that are open at a power cut. */
  readonly mayCost?: boolean;
}

interface Instance {
  readonly TaskStates: { readonly app?: { readonly Restarts: number } } | null;
}

const OTHER_NODE = 'client-2';
/** Longer than an instance may fail before it is restarted. */
const SLOW_MS = 40_000;
const OFF_MS = 10_000;
const STARVED_SECONDS = 30;

export const MISHAPS = {
  'slow-checks': {
    strike: (app) =>
      app.withoutRestarts(async () => {
        const all = await app.listAddresses();
        await app.tell(all, 'slow/2500');
        await pause(SLOW_MS);
        await app.untilStatus(/= degraded[^]*slower than checkTimeout/);
        await app.tell(all, 'slow/100');
      }),
  },
  'sick-instance': {
    strike: async (app) => {
      const before = await app.countRestarts();
      await app.tell((await app.listAddresses()).slice(0, 1), 'status/500');
      await app.untilStatus(/= degraded[^]*HTTP 500/);
      await eventually(async () => assert.equal(await app.countRestarts(), before + 1));
      await app.untilServing(2);
      await app.untilStatus(/restarted because its check kept failing/);
    },
  },
  drain: {
    prepare: async (app) => {
      await app.command('scale web=1');
      await app.onNode('client-1', 'eligibility -disable');
      await app.command('restart');
      await app.onNode('client-1', 'eligibility -enable');
      await app.untilServing(1);
    },
    strike: (app) => app.onNode(OTHER_NODE, 'drain -enable -yes'),
    undo: async (app) => {
      await app.onNode(OTHER_NODE, 'eligibility -enable');
      await app.command('scale web=2');
    },
  },
  reboot: {
    mayCost: true,
    strike: async (app) => {
      const host = app.cluster.hosts.all.find(({ name }) => name === OTHER_NODE);
      // A machine that is off refuses no connection.
      await app.cluster.reader.on(OTHER_NODE, 'ip link set eth0 down');
      await host?.powerOff();
      await pause(OFF_MS);
      await host?.powerOn();
      await app.cluster.reader.on(OTHER_NODE, 'ip link set eth0 up; ip route add default dev eth0; steppe start');
      await eventually(async () => {
        const all = await app.listAddresses();
        assert.equal(all.length, 2);
        await app.tell(all, '');
      });
    },
  },
  'starved-cpu': {
    mayCost: true,
    strike: (app) =>
      app.withoutRestarts(async () => {
        const address = (await app.listAddresses()).find((each) => each.startsWith(ADDRESSES[OTHER_NODE]));
        // The instance shares one core with busy loops that outweigh it.
        await app.cluster.reader.on(
          OTHER_NODE,
          `env true; pid=$(ss -Hltnp 'sport = :${address?.split(':')[1]}' | grep -oP 'pid=\\K\\d+')
          cores=$(grep Cpus_allowed_list /proc/self/status | cut -f2); core=\${cores%%[-,]*}; taskset -apc $core $pid
          for n in $(seq 8); do timeout ${STARVED_SECONDS} taskset -c $core nice -n -15 sh -c 'while :; do :; done' & done; wait
          taskset -apc $cores $pid`,
        );
      }),
  },
} as const satisfies Record<string, Mishap>;

export type MishapName = keyof typeof MISHAPS;

/** The app `shop` in the namespace of that name. */
export class WatchedApp {
  constructor(readonly cluster: IngressCluster) {}

  /** @returns how many requests have failed and with what, and how many there were @throws if that is harm */
  async suffer(
    name: MishapName,
    count: (work: () => Promise<void>) => Promise<ReadonlyMap<string, number>>,
  ): Promise<string> {
    const { prepare, strike, undo, mayCost = false }: Mishap = MISHAPS[name];
    await this.#spread();
    await prepare?.(this);
    const page = await this.cluster.visit('shop');
    const answers = [...(await count(() => strike(this)))];
    await undo?.(this);
    const failures = answers.filter(([answer]) => answer !== page);
    const sum = (some: typeof answers): number => some.reduce((total, [, times]) => total + times, 0);
    const report = `${sum(failures)} of ${sum(answers)} requests failed${failures.map(([answer, times]) => `; ${times} with ${answer.trim()}`).join('')}`;
    assert.ok(mayCost || failures.length === 0, report);
    return report;
  }

  async command(line: string): Promise<void> {
    await this.cluster.steppe(`app ${line.replace(/^\w+/, '$& -namespace=shop -name=shop')}`);
  }

  async onNode(name: string, line: string): Promise<void> {
    await this.cluster.run(`env steppe node ${line} $(steppe node status | awk '/ ${name} / { print $1 }')`);
  }

  async listAddresses(): Promise<readonly string[]> {
    return this.cluster.listInstances('-namespace=shop -healthy shop');
  }

  async tell(addresses: readonly string[], path: string): Promise<void> {
    for (const address of addresses) await this.cluster.callInstance(`${address}/${path}`);
  }

  untilServing(count: number): Promise<void> {
    return eventually(async () => assert.equal((await this.listAddresses()).length, count));
  }

  untilStatus(expected: RegExp): Promise<void> {
    return eventually(async () =>
      assert.match(await this.cluster.steppe('app status -namespace=shop -name=shop'), expected),
    );
  }

  async countRestarts(): Promise<number> {
    const all = JSON.parse(await this.cluster.steppe('job allocs -json -namespace=shop shop')) as readonly Instance[];
    return all.reduce((sum, { TaskStates }) => sum + (TaskStates?.app?.Restarts ?? 0), 0);
  }

  async withoutRestarts(work: () => Promise<void>): Promise<void> {
    const before = await this.countRestarts();
    await work();
    assert.equal(await this.countRestarts(), before, 'an instance was restarted');
  }

  /** A restart must leave one instance on each node, wherever they were. */
  async #spread(): Promise<void> {
    await this.command('restart');
    await this.untilServing(2);
    const hosts = (await this.listAddresses()).map((address) => address.split(':')[0] ?? '');
    assert.deepEqual(hosts.toSorted(), [ADDRESSES['client-1'], ADDRESSES[OTHER_NODE]]);
  }
}
