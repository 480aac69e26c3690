import { tryDecodeJson } from '@steppe/domain/decoding/internal';
import { SERVER_COPY_REFUSAL } from '@steppe/domain/internal';
import type { Membership, ServerMember } from '@steppe/gossip';
import { defineRpcMethod, rpcEndpoint, type RpcClient, type RpcContribution, type RpcEndpoint } from '@steppe/rpc';
import type { Clock, Logger, Phase, Random, Startable } from '@steppe/runtime';
import { Duty, replaceFile } from '@steppe/runtime/internal';
import { SteppeError } from '@steppe/values';
import { reservedName } from '@steppe/values/internal';
import { readFile } from 'node:fs/promises';
import { isDeepStrictEqual } from 'node:util';
import * as v from 'valibot';
import type { IdentityHold } from './identity-hold.js';

const LOCATION = v.object({
  /** Set if the asked server runs with the ID itself. Behind NAT, it tells the caller that it has reached itself. */
  run: v.optional(v.string()),
  /** Where gossip has a live server with the ID. */
  addresses: v.array(v.string()),
});
const StatusLocateServer = defineRpcMethod<string, v.InferOutput<typeof LOCATION>>('Status.LocateServer', {
  callers: ['server'],
  schema: v.string(),
});

/**
 * Notifies the original server that a copy of it leads too. The original cannot find that out by itself, because it
 * does not know the copy's address.
 */
const StatusReportTwin = defineRpcMethod<{ readonly serverId: string; readonly address: string }, null>(
  'Status.ReportTwin',
  {
    callers: ['server'],
    schema: v.object({ serverId: v.string(), address: v.pipe(v.string(), v.maxLength(300)) }),
  },
);

/** RPC addresses: where this data directory has run lately, and where the other servers were. */
const ADDRESSES = v.object({
  own: v.array(v.string()),
  others: v.array(v.string()),
  /** The addresses at which a single server has run before. Those machines may return at any time. */
  origins: v.exactOptional(v.array(v.string())),
});
type Addresses = v.InferOutput<typeof ADDRESSES>;

const MAX_ADDRESSES = 8;
/** Only a machine that is off makes a start wait this long. */
const ASK_MS = { restarted: 1_000, moved: 3_000 };
const REPEAT_MS = 2_000;
/** A copy does not take over while the original merely restarts. */
const SILENCE_MS = 60_000;
/** A server at a new address keeps asking its old one, because an original and its copy often boot together. */
const PROBATION_MS = 120_000;
/** How often the only server asks afterwards, because no other one would tell its old machine about it. */
const WATCH_MS = 30_000;
/** One report of a copy may be lost without ending the warning. */
const REPORT_TTL_MS = 2.5 * WATCH_MS;

interface CopyCheckOptions {
  readonly serverId: string;
  readonly address: string;
  /** `undefined` for a server without a lasting identity or address. */
  readonly file: string | undefined;
}

interface CopyCheckDeps {
  readonly hold: IdentityHold;
  /** The other live servers of the region. */
  readonly servers: () => readonly Pick<ServerMember, 'id' | 'peerAddress'>[];
  readonly membership: Pick<Membership, 'onDidChange'>;
  readonly rpc: Pick<RpcClient, 'call'>;
  /** Ends the agent. */
  readonly onFatal: (error: Error) => void;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

/** Holds a server back while another machine runs with its ID. Only the answer of that machine itself counts as proof. */
export class CopyCheck implements Startable, RpcContribution {
  readonly name = reservedName('copy-check');
  readonly phase: Phase = 'storage';
  readonly endpoints: readonly RpcEndpoint[];
  readonly #options: CopyCheckOptions;
  readonly #deps: CopyCheckDeps;
  readonly #run: string;
  readonly #duty: Duty;
  #saved: Addresses = { own: [], others: [] };
  /** When the original last answered, or when this server was released. */
  #sinceMs = 0;
  /** Where it ran before this start. */
  #origins: readonly string[] = [];
  /** The last report of a copy that leads too. */
  #report: { readonly address: string; readonly atMs: number } | undefined;
  #unlisten: (() => void) | undefined;

  constructor(options: CopyCheckOptions, deps: CopyCheckDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#run = options.file === undefined ? '' : deps.random.uuid();
    // Before any service starts. A program that starts only some of them is not held back.
    if (options.file !== undefined) deps.hold.hold();
    // A full disk is reported elsewhere.
    this.#duty = new Duty(
      { task: 'look for copies of this server', round: () => this.#round() },
      { clock: deps.clock },
    );
    this.endpoints = [
      rpcEndpoint(StatusLocateServer, async (id) => ({
        ...(id === options.serverId && deps.hold.pending === undefined && { run: this.#run }),
        addresses: deps.servers().flatMap((server) => (server.id === id ? server.peerAddress : [])),
      })),
      rpcEndpoint(StatusReportTwin, async ({ serverId, address }) => {
        if (serverId !== options.serverId) return null;
        const isFirstReport = this.#reportedTwin === undefined;
        this.#report = { address, atMs: deps.clock.monotonic() };
        // Only a first report wakes the duty, because two machines that watch each other would otherwise wake each
        // other endlessly.
        if (isFirstReport) this.#duty.wake();
        return null;
      }),
    ];
  }

  async start(): Promise<void> {
    const { file } = this.#options;
    if (file === undefined || this.#deps.hold.isFinal) return;
    this.#saved = tryDecodeJson(ADDRESSES, await readFile(file, 'utf8').catch(() => '')) ?? this.#saved;
    const origins = new Set([...this.#formerAddresses, ...(this.#saved.origins ?? [])]);
    this.#origins = [...origins].filter((each) => each !== this.#options.address).slice(0, MAX_ADDRESSES);
    await this.#decide();
    this.#unlisten = this.#deps.membership.onDidChange(() => this.#duty.wake());
    this.#duty.start();
  }

  async stop(): Promise<void> {
    this.#unlisten?.();
    await this.#duty.stop();
  }

  get #formerAddresses(): readonly string[] {
    return this.#saved.own.filter((each) => each !== this.#options.address);
  }

  get #reportedTwin(): string | undefined {
    const { address, atMs = -Infinity } = this.#report ?? {};
    return this.#deps.clock.monotonic() - atMs < REPORT_TTL_MS ? address : undefined;
  }

  async #round(): Promise<number | undefined> {
    const { hold, clock, onFatal } = this.#deps;
    if (hold.isFinal) return undefined;
    if (hold.reason !== undefined) {
      await this.#decide();
      return REPEAT_MS;
    }
    const former = clock.monotonic() - this.#sinceMs < PROBATION_MS ? this.#formerAddresses : [];
    await this.#save(former);
    if (former.length === 0) return this.#watchOrigins();
    const original = await this.#findOriginal(former);
    if (original === undefined) return REPEAT_MS;
    // Gossip and elections cannot be suspended once they run. The next start is held back.
    onFatal(new SteppeError({ code: 'SERVER_COPIED' }, this.#holdFor(original)));
    return undefined;
  }

  /** Both machines have taken writes by now, so only an operator can choose. */
  async #watchOrigins(): Promise<number | undefined> {
    const origins = this.#saved.others.length === 0 ? this.#origins : [];
    const original = await this.#findOriginal(origins);
    const twin = original ?? this.#reportedTwin;
    const fault =
      twin && `the machine at ${twin} runs as this server too, with a state of its own: turn one of them off`;
    this.#deps.logger.faults?.set(this, fault);
    if (fault !== undefined) this.#deps.logger.error(fault);
    if (original !== undefined) await this.#reportTo(original);
    return origins.length === 0 && twin === undefined ? undefined : WATCH_MS;
  }

  async #reportTo(original: string): Promise<void> {
    const { serverId, address } = this.#options;
    // A failure is ignored, because the next round repeats the report.
    await this.#deps.rpc
      .call(original, StatusReportTwin, { serverId, address }, { timeoutMs: ASK_MS.moved })
      .catch(() => undefined);
  }

  async #decide(): Promise<void> {
    const { hold, clock, logger } = this.#deps;
    const original = await this.#findOriginal([...this.#saved.own, ...this.#saved.others]);
    // The state of an only server's copy is outdated, and would split the region when the original returns.
    const mayTakeOver = this.#saved.others.length > 0 && clock.monotonic() - this.#sinceMs >= SILENCE_MS;
    if (original !== undefined) this.#holdFor(original);
    else if (hold.reason === undefined || mayTakeOver) {
      if (hold.reason !== undefined)
        logger.warn('the other machine with the identity of this server is gone, so this one takes over');
      this.#sinceMs = clock.monotonic();
      hold.release();
    }
  }

  #holdFor(original: string): string {
    const { hold, clock, logger } = this.#deps;
    const reason = `${SERVER_COPY_REFUSAL} ${original}, and is held back: make it a new machine with \`steppe join -new-machine ADDRESS TOKEN\`, or turn the other one off and restart this agent, which loses its later writes if it is the only server`;
    if (hold.reason !== reason) logger.error(reason);
    this.#sinceMs = clock.monotonic();
    hold.hold(reason);
    return reason;
  }

  /** Asks these servers, and those that they point to. @returns the address of another run with this server's ID */
  async #findOriginal(addresses: readonly string[]): Promise<string | undefined> {
    const { serverId, address: own } = this.#options;
    const timeoutMs = this.#formerAddresses.length > 0 ? ASK_MS.moved : ASK_MS.restarted;
    const asked = new Set([own]);
    const ask = async (address: string): Promise<string> => {
      const reply = v.parse(LOCATION, await this.#deps.rpc.call(address, StatusLocateServer, serverId, { timeoutMs }));
      return reply.run === undefined || reply.run === this.#run ? askAll(reply.addresses) : address;
    };
    const askAll = (all: readonly string[]): Promise<string> => {
      const unasked = all.filter((address) => !asked.has(address));
      for (const address of unasked) asked.add(address);
      return Promise.any(unasked.map(ask));
    };
    return askAll(addresses).catch(() => undefined);
  }

  async #save(former: readonly string[]): Promise<void> {
    const { file, address } = this.#options;
    const alive = this.#deps.servers().map(({ peerAddress }) => peerAddress);
    const others = alive.length > 0 ? alive.toSorted().slice(0, MAX_ADDRESSES) : this.#saved.others;
    const next: Addresses = {
      own: [address, ...former].slice(0, MAX_ADDRESSES),
      others,
      ...(others.length === 0 && this.#origins.length > 0 && { origins: [...this.#origins] }),
    };
    if (file === undefined || isDeepStrictEqual(next, this.#saved)) return;
    await replaceFile(file, JSON.stringify(next));
    this.#saved = next;
  }
}
