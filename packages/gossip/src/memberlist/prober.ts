import type { Clock, Logger, Metrics, Timer } from '@steppe/runtime';
import { peerTimers } from '@steppe/runtime/internal';
import { GOSSIP_METRICS } from '../metrics.js';
import type { GossipAddress } from '../transport/transport.js';
import type { PingMessage, PingSource, SuspectMessage } from '../wire/memberlist-message.js';
import type { AckRegistry } from './ack-registry.js';
import type { Awareness } from './awareness.js';
import type { GossipNode } from './delegate.js';
import type { GuardedDelegate } from './guarded-delegate.js';
import type { LocalNode } from './local-node.js';
import type { NodeTable } from './node-table.js';
import type { MemberlistTiming } from './options.js';
import type { PacketPort } from './packet-port.js';

export type ProberOptions = Pick<
  MemberlistTiming,
  'probeIntervalMs' | 'probeTimeoutMs' | 'indirectChecks' | 'gossipToTheDeadMs'
> & { readonly tcpPings: boolean };

export interface ProberDeps {
  readonly table: NodeTable;
  readonly local: LocalNode;
  readonly acks: AckRegistry;
  readonly packets: PacketPort;
  readonly awareness: Awareness;
  readonly delegate: GuardedDelegate;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Metrics;
  /** Pings over a stream and calls `onDone` exactly once. @returns a function that cancels the ping */
  readonly pingOverStream: (
    to: GossipAddress,
    ping: PingMessage,
    timeoutMs: number,
    onDone: (answered: boolean) => void,
  ) => () => void;
  readonly suspect: (message: SuspectMessage) => void;
}

/** Lowest PMax at which a node supports stream pings and nacks. */
const STREAM_PINGS_SINCE = 3;
const NACKS_SINCE = 4;

/** The current probe. */
interface Probe {
  /** The node at the start of the probe, because a suspicion applies to that incarnation. */
  readonly node: GossipNode;
  readonly ping: PingMessage;
  readonly startedMs: number;
  /** Time from the start to the verdict, fixed at the start. */
  readonly deadlineMs: number;
  timer: Timer;
  /** Whether helpers have been asked. */
  indirect: boolean;
  nacksExpected: number;
  nacks: number;
  answeredOverStream: boolean;
  cancelStream: (() => void) | undefined;
}

/**
 * Probes one node per probe interval and every node once per round: first directly, then through helpers and over a
 * stream. An unreachable node becomes suspect. The replies of the helpers indicate how healthy this node itself is.
 */
export class Prober {
  readonly #options: ProberOptions;
  readonly #deps: ProberDeps;
  #current: Probe | undefined;

  constructor(options: ProberOptions, deps: ProberDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  /** Must be called every probe interval. Ticks during a longer probe are skipped. */
  tick(): void {
    if (this.#current !== undefined) return;
    const { table, local } = this.#deps;
    const record = table.takeNextToProbe(
      ({ name, state }) => name !== local.node.name && (state === 'alive' || state === 'suspect'),
      () => this.#purge(),
    );
    if (record !== undefined) this.#probe(record.node);
  }

  stop(): void {
    if (this.#current !== undefined) this.#finish(this.#current);
  }

  /** Removes nodes that have been gone long enough for every member to know. */
  #purge(): void {
    const { table, clock, local } = this.#deps;
    const before = clock.monotonic() - this.#options.gossipToTheDeadMs;
    table.remove(
      ({ name, state, stateSinceMs }) =>
        (state === 'dead' || state === 'left') && stateSinceMs < before && name !== local.node.name,
    );
  }

  #probe(node: GossipNode): void {
    const { acks, awareness, clock, packets, local, metrics } = this.#deps;
    const deadlineMs = awareness.scale(this.#options.probeIntervalMs);
    if (awareness.score > 0) metrics.incrCounter(GOSSIP_METRICS.degradedProbe);
    const seqNo = acks.expect({
      onAck: (payload) => this.#handleAcked(probe, payload),
      onNack: () => (probe.nacks += 1),
    });
    const probe: Probe = {
      node,
      ping: { type: 'ping', node: node.name, seqNo, source: pingSource(local.node) },
      startedMs: clock.monotonic(),
      deadlineMs,
      timer: clock.setTimer(Math.min(this.#options.probeTimeoutMs, deadlineMs), () => this.#askHelpers(probe)),
      indirect: false,
      nacksExpected: 0,
      nacks: 0,
      answeredOverStream: false,
      cancelStream: undefined,
    };
    this.#current = probe;
    // If the datagram cannot even be sent, there is no point in waiting for an ack.
    const onError = (): void => this.#askHelpers(probe);
    if (node.state === 'suspect') {
      const { name, incarnation } = node;
      const suspicion: SuspectMessage = { type: 'suspect', node: name, incarnation, from: local.node.name };
      // Lifeguard: the prober informs a suspected node, so that it can refute immediately.
      packets.sendToNode([probe.ping, suspicion], node, onError);
    } else {
      packets.send(probe.ping, node, { onError });
    }
  }

  #askHelpers(probe: Probe): void {
    if (probe !== this.#current || probe.indirect) return;
    probe.indirect = true;
    probe.timer.cancel();
    const { clock, packets, table, local, pingOverStream } = this.#deps;
    const leftMs = Math.max(0, probe.deadlineMs - (clock.monotonic() - probe.startedMs));
    probe.timer = peerTimers(clock).setTimer(leftMs, () => this.#handleExpired(probe));
    const { name, address, port, versions } = probe.node;
    const helpers = table.pick(
      this.#options.indirectChecks,
      (helper) => helper.state === 'alive' && helper.name !== name && helper.name !== local.node.name,
    );
    for (const helper of helpers) {
      const nack = helper.versions.protocolMax >= NACKS_SINCE;
      if (nack) probe.nacksExpected += 1;
      packets.send({ ...probe.ping, type: 'indirect-ping', target: address, port, node: name, nack }, helper);
    }
    if (!this.#options.tcpPings || versions.protocolMax < STREAM_PINGS_SINCE) return;
    probe.cancelStream = pingOverStream(probe.node, probe.ping, leftMs, (answered) => {
      probe.answeredOverStream = answered;
      probe.cancelStream = undefined;
    });
  }

  #handleAcked(probe: Probe, payload: Uint8Array): void {
    const { awareness, clock, delegate, metrics } = this.#deps;
    this.#finish(probe);
    awareness.adjust(-1);
    const rttMs = clock.monotonic() - probe.startedMs;
    metrics.addSample(GOSSIP_METRICS.probe, rttMs);
    // After helpers were asked, the ack may be theirs, and says nothing about the round trip to the node.
    if (!probe.indirect) delegate.tell('onPingCompleted', probe.node, rttMs, payload);
  }

  #handleExpired(probe: Probe): void {
    const { awareness, logger, metrics, suspect, local } = this.#deps;
    this.#finish(probe);
    metrics.addSample(GOSSIP_METRICS.probe, probe.deadlineMs);
    const { name, incarnation } = probe.node;
    if (probe.answeredOverStream) {
      awareness.adjust(-1);
      metrics.incrCounter(GOSSIP_METRICS.answeredOverStreamOnly);
      logger.warn('node responds over TCP but not over UDP: check whether the network blocks UDP', { node: name });
      return;
    }
    awareness.adjust(probe.nacksExpected > 0 ? Math.max(0, probe.nacksExpected - probe.nacks) : 1);
    logger.info('node is not responding, marking it as suspect', { node: name, nacks: probe.nacks });
    suspect({ type: 'suspect', node: name, incarnation, from: local.node.name });
  }

  #finish(probe: Probe): void {
    this.#current = undefined;
    probe.timer.cancel();
    probe.cancelStream?.();
    this.#deps.acks.forget(probe.ping.seqNo);
  }
}

/** The address to which acks for this node's pings should be sent. */
export function pingSource({ address, port, name }: GossipNode): PingSource {
  return { address, port, node: name };
}
