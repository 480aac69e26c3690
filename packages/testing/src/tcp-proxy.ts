import { connect, createServer, type Server, type Socket } from 'node:net';

/**
 * Network faults.
 *
 * - `closed`: open and new connections are reset.
 * - `held`: no data arrives and no connection closes; all data is delivered later.
 * - `requests-held`, `replies-held`: the same in one direction.
 */
export type NetworkFault = 'none' | 'closed' | 'held' | 'requests-held' | 'replies-held';

export interface TcpEndpoint {
  readonly host: string;
  readonly port: number;
}

/** A TCP proxy between a program and its target, with which a test can simulate network faults. */
export class TcpProxy {
  readonly #target: TcpEndpoint;
  readonly #pairs = new Set<{ readonly near: Socket; readonly far: Socket }>();
  readonly #server: Server;
  readonly #bytesPerSecond: number;
  #fault: NetworkFault = 'none';
  #address: TcpEndpoint | undefined;

  /** @param bytesPerSecond - bandwidth of each connection in each direction. Default: unlimited */
  constructor(target: TcpEndpoint, { bytesPerSecond = Infinity }: { readonly bytesPerSecond?: number } = {}) {
    this.#target = target;
    this.#bytesPerSecond = bytesPerSecond;
    this.#server = createServer((near) => this.#join(near));
  }

  /** The address that programs connect to, available after start. */
  get address(): TcpEndpoint {
    if (this.#address === undefined) throw new Error('the proxy has not started');
    return this.#address;
  }

  /** @param endpoint - the address that programs connect to; port 0 picks a free one. @returns the bound address */
  start({ host, port }: TcpEndpoint): Promise<TcpEndpoint> {
    return new Promise((resolve, reject) => {
      this.#server.once('error', reject);
      this.#server.listen(port, host, () => {
        const address = this.#server.address();
        this.#address = { host, port: typeof address === 'object' && address !== null ? address.port : port };
        resolve(this.#address);
      });
    });
  }

  async stop(): Promise<void> {
    this.setFault('closed');
    await new Promise((resolve) => this.#server.close(resolve));
  }

  /** Sets the fault for open and new connections. */
  setFault(fault: NetworkFault): void {
    this.#fault = fault;
    for (const { near, far } of this.#pairs) {
      if (fault === 'closed') {
        near.resetAndDestroy();
        far.resetAndDestroy();
      } else this.#regulate(near, far);
    }
  }

  #join(near: Socket): void {
    near.on('error', () => undefined);
    if (this.#fault === 'closed') {
      near.resetAndDestroy();
      return;
    }
    const far = connect({ ...this.#target, noDelay: true });
    far.on('error', () => undefined);
    const pair = { near, far };
    this.#pairs.add(pair);
    for (const [from, to] of [
      [near, far],
      [far, near],
    ] as const) {
      from.on('data', (chunk: Buffer) => {
        if (this.#bytesPerSecond === Infinity) to.write(chunk);
        else this.#trickle(chunk, from, to);
      });
      from.once('end', () => to.end());
      from.once('close', () => {
        this.#pairs.delete(pair);
        to.destroy();
      });
    }
    this.#regulate(near, far);
  }

  /** Pauses a socket until the data it has sent would have arrived. */
  #trickle(chunk: Buffer, from: Socket, to: Socket): void {
    from.pause();
    setTimeout(
      () => {
        to.write(chunk);
        from.resume();
      },
      (1_000 * chunk.length) / this.#bytesPerSecond,
    );
  }

  #regulate(near: Socket, far: Socket): void {
    const held = this.#fault;
    const flow = (socket: Socket, stops: boolean): void => void (stops ? socket.pause() : socket.resume());
    flow(near, held === 'held' || held === 'requests-held');
    flow(far, held === 'held' || held === 'replies-held');
  }
}
