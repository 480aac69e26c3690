import type { NodeResources } from '@steppe/domain';
import type { Clock, Logger, Metrics } from '@steppe/runtime';
import { Deferred } from '@steppe/runtime';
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

interface TimeLimit {
  readonly name: string;
  readonly timeoutMs: number;
  readonly signal?: AbortSignal | undefined;
}

/** Resolves like `find`. Rejects with CLIENT_FINGERPRINT_FAILED after the timeout, or when the signal aborts. */
export async function withTimeout<T>(
  { name, timeoutMs, signal }: TimeLimit,
  find: () => Promise<T>,
  clock: Clock,
): Promise<T> {
  const reason = new Deferred<string>();
  const failure = reason.promise.then((text) =>
    Promise.reject(clientError({ code: 'CLIENT_FINGERPRINT_FAILED', fingerprinter: name }, text)),
  );
  const abort = (): void => reason.resolve('was cancelled');
  const timer = clock.setTimer(timeoutMs, () => reason.resolve(`took longer than ${Math.round(timeoutMs)} ms`));
  signal?.addEventListener('abort', abort);
  try {
    return await Promise.race([find(), failure]);
  } finally {
    timer.cancel();
    signal?.removeEventListener('abort', abort);
  }
}
