// Traefik sends all retries for a visitor of a sticky app to the same instance, so a dead one must be removed quickly.
// Its passive health check would do that, but it also counts the app's errors, with which any visitor could remove all
// instances.
import { groupBy } from '@steppe/values/internal';
import { connect } from 'node:net';
import { isSticky } from '../tags/app-tags.js';
import { isHealthy, type Instance, type RouteTable } from './route-table.js';

export const PROBE_INTERVAL_MS = 250;
/** The most instances of one namespace that a round probes. The next round continues with the following ones. */
const MAX_PROBES = 16;
const CONNECT_MS = 1_000;

type Endpoint = Pick<Instance, 'Address' | 'Port'>;
const keyOf = ({ Address, Port }: Endpoint): string => `${Address} ${Port}`;

/** Finds the instances of sticky apps that refuse connections, before the servers do, or while they cannot. */
export class StickyWatch {
  readonly #refuses: (endpoint: Endpoint) => Promise<boolean>;
  #refusing = new Set<string>();
  #rounds = 0;

  constructor(refuses = refusesConnections) {
    this.#refuses = refuses;
  }

  /** Probes one round of instances, and returns whether the set of those that refuse connections has changed. */
  async probe({ Apps }: RouteTable): Promise<boolean> {
    const watched = Apps.flatMap(({ Namespace, Instances }) => {
      const healthy = Instances.filter(isHealthy);
      const hasChoice = healthy.length > 1 && healthy.some(({ Tags }) => isSticky(Tags));
      return (hasChoice ? healthy.filter(ownsPort) : []).map((instance) => ({ Namespace, instance }));
    });
    const first = MAX_PROBES * this.#rounds;
    this.#rounds += 1;
    const due = [...groupBy(watched, ({ Namespace }) => Namespace).values()].flatMap((all) =>
      rotate(all, first).slice(0, MAX_PROBES),
    );
    const before = this.#refusing;
    const refusing = new Set(watched.map(({ instance }) => keyOf(instance)).filter((key) => before.has(key)));
    await Promise.all(
      due.map(async ({ instance }) => {
        if (await this.#refuses(instance)) refusing.add(keyOf(instance));
        else refusing.delete(keyOf(instance));
      }),
    );
    this.#refusing = refusing;
    return refusing.size !== before.size || [...refusing].some((key) => !before.has(key));
  }

  /** Removes the instances that refuse connections. An app keeps them if it would have no healthy one left. */
  withoutRefusing(table: RouteTable): RouteTable {
    const accepts = (instance: Instance): boolean => !this.#refusing.has(keyOf(instance));
    const Apps = table.Apps.map((app) => {
      const Instances = app.Instances.filter(accepts);
      return Instances.some(isHealthy) ? { ...app, Instances } : app;
    });
    return { ...table, Apps };
  }
}

const rotate = <T>(items: readonly T[], by: number): readonly T[] => [
  ...items.slice(by % items.length),
  ...items.slice(0, by % items.length),
];

/** The controller probes only ports that are allocated to an instance, so that a job cannot make it scan others. */
const ownsPort = ({ Port, OwnPorts = [], OwnsAddress = false }: Instance): boolean =>
  OwnPorts.includes(Port) || (OwnsAddress && Port > 0 && Port < 2 ** 16);

/** A timeout does not count as a refusal, because the instance may only be slow. */
const refusesConnections = ({ Address: host, Port: port }: Endpoint): Promise<boolean> =>
  new Promise((resolve) => {
    const socket = connect({ host, port, timeout: CONNECT_MS });
    const end = (isRefused: boolean): void => {
      socket.destroy();
      resolve(isRefused);
    };
    for (const event of ['connect', 'timeout']) socket.on(event, () => end(false));
    socket.on('error', ({ code }: NodeJS.ErrnoException) => end(code === 'ECONNREFUSED' || code === 'EHOSTUNREACH'));
  });
