import type { NodeResources } from '@steppe/domain';
import { errorMessage } from '@steppe/domain';
import type { Clock, Logger, Metrics } from '@steppe/runtime';
import { clientError } from '../errors.js';
import { CLIENT_METRICS } from '../metrics.js';
import type { Fingerprint, Fingerprinter } from './fingerprinter.js';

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

/**
 * Runs all fingerprinters in parallel and merges their results; later ones take precedence. Never rejects: a
 * fingerprinter that fails or takes too long is logged, counted and left out.
 */
export async function fingerprintNode(
  fingerprinters: readonly Fingerprinter[],
  { timeoutMs }: { readonly timeoutMs: number },
  { clock, logger, metrics }: FingerprintNodeDeps,
): Promise<NodeFingerprint> {
  const found = await Promise.all(
    fingerprinters.map(async (fingerprinter): Promise<Fingerprint> => {
      const { name } = fingerprinter;
      try {
        return await withTimeout({ name, timeoutMs }, () => fingerprinter.fingerprint(), clock);
      } catch (error) {
        logger.warn('fingerprint failed', { fingerprinter: name, error: errorMessage(error) });
        metrics.incrCounter(CLIENT_METRICS.fingerprintFailed, 1, { fingerprinter: name });
        return { attributes: {} };
      }
    }),
  );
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

/** Resolves like `find`. Rejects with CLIENT_FINGERPRINT_FAILED after the timeout. */
export function withTimeout<T>(
  { name, timeoutMs }: { readonly name: string; readonly timeoutMs: number },
  find: () => Promise<T>,
  clock: Clock,
): Promise<T> {
  return new Promise((resolve, reject) => {
    const timer = clock.setTimer(timeoutMs, () =>
      reject(
        clientError({ code: 'CLIENT_FINGERPRINT_FAILED', fingerprinter: name }, `took longer than ${timeoutMs} ms`),
      ),
    );
    const settled = (async () => find())();
    settled.then(resolve, reject).finally(() => timer.cancel());
  });
}
