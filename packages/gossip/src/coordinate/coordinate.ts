import type { Random } from '@steppe/runtime';

/** Dimensions of the coordinate space. Peers reject coordinates with any other number. */
const DIMENSIONS = 8;

const ERROR_MAX = 1.5;
const HEIGHT_MIN = 1e-5;
const ZERO = 1e-6;
/** How strongly one observation changes the error and the position. */
const TUNE_ERROR = 0.25;
const TUNE_FORCE = 0.25;
const GRAVITY_RHO = 150;
/** Limit for each component: 100 seconds of latency, far beyond any real coordinate. */
const MAGNITUDE_MAX = 100;

/** A network coordinate (Vivaldi with heights). All numbers are seconds. Immutable. */
export interface Coordinate {
  /** {@link DIMENSIONS} components. */
  readonly vector: readonly number[];
  /** Uncertainty of the position: 0 is certain, 1.5 is unknown. */
  readonly error: number;
  /** Correction derived from the errors of recent estimates. */
  readonly adjustment: number;
  /** Latency between the node and the network core. */
  readonly height: number;
}

/** Initial coordinate of every node. */
export const ORIGIN: Coordinate = Object.freeze({
  vector: Object.freeze(Array.from({ length: DIMENSIONS }, () => 0)),
  error: ERROR_MAX,
  adjustment: 0,
  height: HEIGHT_MIN,
});

/**
 * Whether every number is finite and within the range of real latencies. Differs from serf, which only requires finite
 * numbers.
 */
export function isPlausible(coordinate: Coordinate): boolean {
  const { vector, error, adjustment, height } = coordinate;
  return (
    vector.length === DIMENSIONS && [...vector, error, adjustment, height].every((v) => Math.abs(v) <= MAGNITUDE_MAX)
  );
}

/** Distance without the adjustment. */
export function rawDistance(a: Coordinate, b: Coordinate): number {
  return magnitude(difference(a.vector, b.vector)) + a.height + b.height;
}

/** Estimated round trip between two coordinates, in milliseconds. */
export function estimateRttMs(a: Coordinate, b: Coordinate): number {
  return distance(a, b) * 1000;
}

/**
 * Returns the coordinate after one observation of a peer, with a slight pull towards the origin. Leaves `adjustment`
 * unchanged.
 */
export function observe(own: Coordinate, peer: Coordinate, rttSeconds: number, random: Random): Coordinate {
  const rtt = Math.max(rttSeconds, ZERO);
  const estimate = distance(own, peer);
  const weight = own.error / Math.max(own.error + peer.error, ZERO);
  const wrongness = Math.abs(estimate - rtt) / rtt;
  const error = Math.min(ERROR_MAX, TUNE_ERROR * weight * wrongness + own.error * (1 - TUNE_ERROR * weight));
  return applyForce({ ...own, error }, peer, TUNE_FORCE * weight * (rtt - estimate), random);
}

/** Keeps the whole pool near the origin; otherwise all coordinates would drift together. */
export function applyGravity(own: Coordinate, random: Random): Coordinate {
  return applyForce(own, ORIGIN, -((rawDistance(own, ORIGIN) / GRAVITY_RHO) ** 2), random);
}

function distance(a: Coordinate, b: Coordinate): number {
  const raw = rawDistance(a, b);
  const adjusted = raw + a.adjustment + b.adjustment;
  return adjusted > 0 ? adjusted : raw;
}

/** Moves `own` away from `other` by `force` seconds, or towards it if `force` is negative. */
function applyForce(own: Coordinate, other: Coordinate, force: number, random: Random): Coordinate {
  const between = difference(own.vector, other.vector);
  const length = magnitude(between);
  const apart = length > ZERO;
  const unit = apart ? between.map((v) => v / length) : randomUnit(random);
  const vector = own.vector.map((v, i) => v + force * (unit[i] as number));
  // Two nodes at the same position reveal nothing about their distance from the core.
  const height = apart ? Math.max(HEIGHT_MIN, ((own.height + other.height) * force) / length + own.height) : own.height;
  return { ...own, vector, height };
}

function randomUnit(random: Random): number[] {
  const vector = Array.from({ length: DIMENSIONS }, () => random.next() - 0.5);
  const length = magnitude(vector);
  return length > ZERO ? vector.map((v) => v / length) : vector.map((_, i) => (i === 0 ? 1 : 0));
}

function difference(a: readonly number[], b: readonly number[]): number[] {
  return a.map((v, i) => v - (b[i] as number));
}

function magnitude(vector: readonly number[]): number {
  return Math.sqrt(vector.reduce((sum, v) => sum + v * v, 0));
}
