import type { NodeResources } from '@steppe/domain';
import type { Clock, Logger, Metrics } from '@steppe/runtime';
import type { Deadline } from '@steppe/runtime/internal';
import { clientError } from '../errors.js';
import type { Fingerprint } from './fingerprinter.js';

export interface FingerprintNodeDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

/** Combined results of all fingerprinters. */
export interface NodeFingerprint {
  readonly attributes: Readonly<Record<string, string>>;
  readonly resources: Partial<NodeResources>;
}

/** Adds what another source has found; it takes precedence. */
export function withFingerprint(found: NodeFingerprint, { attributes, resources }: Fingerprint): NodeFingerprint {
  const interfaces = [...(found.resources.interfaces ?? []), ...(resources?.interfaces ?? [])];
  return {
    attributes: { ...found.attributes, ...attributes },
    resources: { ...found.resources, ...resources, interfaces },
  };
}

/** Merges the results of several fingerprinters; later ones take precedence. */
export function combined(found: readonly Fingerprint[]): NodeFingerprint {
  const resources = found.map((fingerprint) => fingerprint.resources ?? {});
  const interfaces = resources.flatMap((each) => each.interfaces ?? []);
  return {
    attributes: Object.assign({}, ...found.map(({ attributes }) => attributes)) as Record<string, string>,
    resources: {
      ...(Object.assign({}, ...resources) as Partial<NodeResources>),
      networks: resources.flatMap(({ networks = [] }) => networks),
      ...(interfaces.length > 0 && { interfaces }),
    },
  };
}

/** A deadline that expires with CLIENT_FINGERPRINT_FAILED. */
export const fingerprintDeadline = (fingerprinter: string, timeoutMs: number, clock: Clock): Deadline => ({
  clock,
  timeoutMs,
  reason: () =>
    clientError({ code: 'CLIENT_FINGERPRINT_FAILED', fingerprinter }, `took longer than ${Math.round(timeoutMs)} ms`),
});
