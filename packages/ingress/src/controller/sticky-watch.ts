// All attempts of a sticky visitor go to one instance. Traefik's passive check would move them, but it also counts the errors
// of the app, so any visitor could take all instances out.
import { groupBy } from '@steppe/values/internal';
import { connect } from 'node:net';
import { isSticky } from '../tags/app-tags.js';
import { isHealthy, type Instance, type RouteTable } from './route-table.js';

export const STICKY_PAUSE_MS = 250;
/** For each namespace, in one round. */
const PROBES = 16;
const CONNECT_MS = 1_000;

type Place = Pick<Instance, 'Address' | 'Port'>;
const keyOf = ({ Address, Port }: Place): string => `${Address} ${Port}`;

/** Finds the instances of sticky apps that refuse connections, before the servers do, or while they cannot. */
export class StickyWatch {
  readonly #refuses: (place: Place) => Promise<boolean>;
  #refusing = new Set<string>();
  #rounds = 0;

  constructor(refuses = refusesConnections) {
    this.#refuses = refuses;
  }

  /** @returns whether an instance has begun or ceased to refuse */
  async probe({ Apps }: RouteTable): Promise<boolean> {
    const watched = Apps.flatMap(({ Namespace, Instances }) => {
      const healthy = Instances.filter(isHealthy);
      const hasChoice = healthy.length > 1 && healthy.some(({ Tags }) => isSticky(Tags));
      return (hasChoice ? healthy.filter(ownsPort) : []).map((instance) => ({ Namespace, instance }));
    });
    const first = PROBES * this.#rounds;
    this.#rounds += 1;
    const due = [...groupBy(watched, ({ Namespace }) => Namespace).values()].flatMap((all) =>
      [...all, ...all].slice(first % all.length).slice(0, Math.min(PROBES, all.length)),
    );
    const before = this.#refusing;
    const now = new Set(watched.map(({ instance }) => keyOf(instance)).filter((key) => before.has(key)));
    await Promise.all(
      due.map(async ({ instance }) => {
        if (await this.#refuses(instance)) now.add(keyOf(instance));
        else now.delete(keyOf(instance));
      }),
    );
    this.#refusing = now;
    return now.size !== before.size || [...now].some((key) => !before.has(key));
  }

  /** An app keeps its instances if all of them refuse. */
  withoutRefusing(table: RouteTable): RouteTable {
    const accepts = (instance: Instance): boolean => !this.#refusing.has(keyOf(instance));
    const Apps = table.Apps.map((app) => {
      const Instances = app.Instances.filter(accepts);
      return Instances.some(isHealthy) ? { ...app, Instances } : app;
    });
    return { ...table, Apps };
  }
}

const ownsPort = ({ Port, OwnPorts = [], OwnsAddress = false }: Instance): boolean =>
  OwnPorts.includes(Port) || (OwnsAddress && Port > 0 && Port < 2 ** 16);

/** An instance that is silent may only be slow. */
const refusesConnections = ({ Address: host, Port: port }: Place): Promise<boolean> =>
  new Promise((resolve) => {
    const socket = connect({ host, port, timeout: CONNECT_MS });
    const end = (isRefused: boolean): void => {
      socket.destroy();
      resolve(isRefused);
    };
    for (const event of ['connect', 'timeout']) socket.on(event, () => end(false));
    socket.on('error', ({ code }: NodeJS.ErrnoException) => end(code === 'ECONNREFUSED' || code === 'EHOSTUNREACH'));
  });
