import { isSettingBeat } from '@steppe/runtime/internal';
import { asyncWrapProviders } from 'node:async_hooks';
import type { Socket as UdpSocket } from 'node:dgram';
import type { Server, Socket } from 'node:net';
import { ResourceSampler, type ResourceKind } from './resource-sampler.js';

/** All copies of this package in a thread share one sampler, because they share the classes of Node.js. */
const SAMPLER = Symbol.for('@steppe/profiling/ResourceSampler');
const holder = globalThis as { readonly [SAMPLER]?: ResourceSampler };

/** Timers are grouped by their duration, modulo this prime. */
const TIMER_GROUPS = 61;
/**
 * Reading a stack takes an idle process about 0.1 ms, and most of its timers are short timeouts. Those can only leak if they
 * repeat themselves, so a small sample finds them. The stride is a prime, so that alternating callers are sampled alike.
 */
const SHORT_TIMEOUTS = { maxMs: 10_000, group: -4, minStride: 31 };
const SOCKET_FRAMES = 24;

/** The fields of Node.js's timers that are read here. If they change, timers are listed without their origin. */
interface Timer extends Pick<NodeJS.Timeout, 'hasRef'> {
  readonly _idleTimeout: number;
  readonly _destroyed: unknown;
  readonly _onTimeout?: { readonly name: unknown } | null;
}

interface Handle {
  readonly _parent?: Handle;
  hasRef?(): boolean;
  getProviderType?(): number;
}

/** `undefined` unless {@link trackOrigins} was called. */
export const resourceSampler = (): ResourceSampler | undefined => holder[SAMPLER];

/**
 * Lets the profile `goroutine` show which code has created the timers and sockets of this thread, from now on. It
 * hooks into their classes for good, so call it from a program, and never from a library.
 */
export function trackOrigins(): void {
  if (holder[SAMPLER] !== undefined) return;
  const sampler = new ResourceSampler();
  Reflect.defineProperty(holder, SAMPLER, { value: sampler });
  sampleTimers(sampler);
  // Programs that only take profiles need not load these modules.
  const [net, dgram] = [process.getBuiltinModule('node:net'), process.getBuiltinModule('node:dgram')];
  sampleCalls(sampler, -1, net.Socket.prototype, 'connect', CONNECTION);
  sampleCalls(sampler, -2, net.Server.prototype, 'listen', LISTENER);
  sampleCalls(sampler, -3, dgram.Socket.prototype, 'bind', UDP_SOCKET);
}

/**
 * The constructor of each timer assigns `_repeat`, whichever function has created it. A setter on the prototype sees that,
 * and then defines the field as the assignment would have. An async hook would slow down every promise instead.
 */
function sampleTimers(sampler: ResourceSampler): void {
  const [timeout, interval] = [timerKind('timeout'), timerKind('interval')];
  const shortTimeout = { ...timeout, minStride: SHORT_TIMEOUTS.minStride };
  function set(this: Timer, value: unknown): void {
    Reflect.defineProperty(this, '_repeat', { value, writable: true, enumerable: true, configurable: true });
    if (isSettingBeat()) return;
    const group = Math.trunc(this._idleTimeout) % TIMER_GROUPS;
    if (value !== null) sampler.note(group + TIMER_GROUPS, interval, this, set);
    else if (this._idleTimeout > SHORT_TIMEOUTS.maxMs) sampler.note(group, timeout, this, set);
    else sampler.note(SHORT_TIMEOUTS.group, shortTimeout, this, set);
  }
  const probe = setTimeout(() => undefined);
  clearTimeout(probe);
  // The timers of test runners and other runtimes are different objects.
  if (Object.hasOwn(probe, '_repeat') && probe.constructor.name === 'Timeout') {
    Reflect.defineProperty(Object.getPrototypeOf(probe) as object, '_repeat', { set, configurable: true });
  }
}

/** A proxy keeps the name, the length and the properties of the method. */
function sampleCalls<T extends object>(
  sampler: ResourceSampler,
  group: number,
  prototype: T,
  method: keyof T & string,
  kind: ResourceKind<NoInfer<T>>,
): void {
  function apply(original: CallableFunction, resource: T, args: unknown[]): unknown {
    const result: unknown = Reflect.apply(original, resource, args);
    sampler.note(group, kind, resource, apply);
    return result;
  }
  Reflect.set(prototype, method, new Proxy(prototype[method] as CallableFunction, { apply }));
}

const timerKind = (state: string): ResourceKind<Timer> => ({
  state,
  frames: 12,
  isOpen: (timer) => timer._destroyed === false,
  activeType: (timer) => (timer.hasRef() ? 'Timeout' : undefined),
  callbackOf: ({ _onTimeout: callback }) => (typeof callback?.name === 'string' ? callback.name : ''),
});

const CONNECTION: ResourceKind<Socket> = {
  state: 'connection',
  frames: SOCKET_FRAMES,
  isOpen: ({ destroyed }) => !destroyed,
  activeType: streamType,
};

const LISTENER: ResourceKind<Server & { readonly _connections?: number }> = {
  state: 'listener',
  frames: SOCKET_FRAMES,
  opensLate: true,
  isOpen: ({ listening }) => listening,
  activeType: streamType,
  acceptedBy: (server) => server._connections ?? 0,
};

const UDP_SOCKET: ResourceKind<UdpSocket> = {
  state: 'UDP socket',
  frames: SOCKET_FRAMES,
  opensLate: true,
  isOpen: (socket) => {
    try {
      return socket.address().port > 0;
    } catch {
      // No property tells whether the socket is bound.
      return false;
    }
  },
  activeType: () => 'UDPWrap',
};

function streamType(stream: Socket | Server): string | undefined {
  const { _handle: outer } = stream as { readonly _handle?: Handle | null };
  // The handle of TLS wraps the handle of its connection.
  const handle = outer?._parent ?? outer;
  if (handle?.hasRef?.() === false) return undefined;
  if (handle?.constructor.name === 'Pipe') return 'PipeWrap';
  // A listener that was received from another process has the type of a connection.
  return handle?.getProviderType?.() === asyncWrapProviders.TCPSERVERWRAP ? 'TCPServerWrap' : 'TCPSocketWrap';
}
