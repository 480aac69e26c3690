import { Socket as UdpSocket } from 'node:dgram';
import { errorMonitor, type EventEmitter } from 'node:events';
import { Server, Socket } from 'node:net';
import { ResourceSampler, type ResourceKind } from './resource-sampler.js';

/** All copies of this package in a thread share one sampler, because they share the classes of Node.js. */
const SAMPLER = Symbol.for('@steppe/profiling/ResourceSampler');
const holder = globalThis as { [SAMPLER]?: ResourceSampler };

/** Timers are grouped by their duration, modulo this prime. */
const TIMER_GROUPS = 61;
const REPEAT = Symbol('repeat');

/** The fields of Node.js's timers that are used here. If they change, timers are listed without their origin. */
interface Timer extends Pick<NodeJS.Timeout, 'hasRef'> {
  readonly _idleTimeout: number;
  readonly _destroyed: boolean;
  readonly _onTimeout: { readonly name: unknown } | null;
  [REPEAT]: unknown;
}

/** `undefined` unless {@link trackOrigins} was called. */
export const resourceSampler = (): ResourceSampler | undefined => holder[SAMPLER];

/**
 * Lets the profile `goroutine` show which code has created the timers and sockets of this thread, from now on. It
 * changes their classes for good, so call it from a program, and never from a library.
 */
export function trackOrigins(): void {
  if (holder[SAMPLER] !== undefined) return;
  const sampler = (holder[SAMPLER] = new ResourceSampler());
  sampleTimers(sampler);
  sampleCalls(
    sampler,
    -1,
    Socket.prototype,
    'connect',
    socketKind('connection', 'TCPSocketWrap', ({ destroyed }) => !destroyed),
  );
  // These two methods may first look up a host name, so their results are known only from later events.
  const opened = new WeakMap<object, boolean>();
  const isOpen = (resource: Server | UdpSocket): boolean => opened.get(resource) !== false;
  sampleCalls(sampler, -2, Server.prototype, 'listen', socketKind('listener', 'TCPServerWrap', isOpen), follow);
  sampleCalls(sampler, -3, UdpSocket.prototype, 'bind', socketKind('UDP socket', 'UDPWrap', isOpen), follow);

  function follow(resource: EventEmitter): void {
    if (!opened.has(resource)) {
      resource.on('listening', () => opened.set(resource, true)).on('close', () => opened.set(resource, false));
      resource.on(errorMonitor, () => opened.set(resource, resource instanceof Server && resource.listening));
    }
    opened.set(resource, true);
  }
}

/**
 * The constructor of each timer sets `_repeat`, whichever function has created it. An async hook would also see them
 * all, but slows down every promise.
 */
function sampleTimers(sampler: ResourceSampler): void {
  const kindOf = (state: string): ResourceKind<Timer> => ({
    state,
    frames: 12,
    isOpen: (timer) => timer._destroyed === false,
    callbackOf: ({ _onTimeout: callback }) => (typeof callback?.name === 'string' ? callback.name : ''),
    activeType: (timer) => (timer.hasRef() ? 'Timeout' : undefined),
  });
  const [timeout, interval] = [kindOf('timeout'), kindOf('interval')];
  function set(this: Timer, repeat: unknown): void {
    const isNew = this[REPEAT] === undefined;
    this[REPEAT] = repeat;
    if (!isNew) return;
    const group = Math.trunc(this._idleTimeout) % TIMER_GROUPS;
    if (repeat === null) sampler.note(group, timeout, this, set);
    else sampler.note(group + TIMER_GROUPS, interval, this, set);
  }
  function get(this: Timer): unknown {
    return this[REPEAT];
  }
  const probe = setTimeout(() => undefined);
  clearTimeout(probe);
  Reflect.defineProperty(Object.getPrototypeOf(probe) as object, '_repeat', { get, set, configurable: true });
}

/** @param follow - called with each resource that the method opens */
function sampleCalls<T extends object>(
  sampler: ResourceSampler,
  group: number,
  prototype: T,
  method: keyof T & string,
  kind: ResourceKind<NoInfer<T>>,
  follow?: (resource: NoInfer<T>) => void,
): void {
  const original = prototype[method] as (...args: unknown[]) => unknown;
  function sampled(this: T, ...args: unknown[]): unknown {
    const result = original.apply(this, args);
    follow?.(this);
    sampler.note(group, kind, this, sampled);
    return result;
  }
  Reflect.set(prototype, method, sampled);
}

const socketKind = <T extends object>(
  state: string,
  type: string,
  isOpen: (socket: T) => boolean,
): ResourceKind<T> => ({
  state,
  frames: 24,
  isOpen,
  activeType: (socket) => {
    const { _handle: outer } = socket as { readonly _handle?: Handle | null };
    // The handle of TLS wraps the handle of its connection.
    const handle = outer?._parent ?? outer;
    if (handle?.hasRef?.() === false) return undefined;
    return handle?.constructor.name === 'Pipe' ? 'PipeWrap' : type;
  },
});

interface Handle {
  readonly _parent?: Handle;
  hasRef?(): boolean;
}
