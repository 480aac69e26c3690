import { tryDecodeJson } from '@steppe/domain/decoding/internal';
import type { Logger } from '@steppe/runtime';
import { replaceFileSync } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { readFileSync } from 'node:fs';
import * as v from 'valibot';

/** A forgotten image only costs another pull. */
const MAX_PULLS = 1_024;
const PULLS = v.array(v.string());

/** The images that registries have given to each namespace. They are stored, so that tasks restart while a registry is down. */
export class PulledImages {
  readonly #file: string | undefined;
  readonly #logger: Logger;
  /** As `namespace/id`, the last used at the end. */
  #pulls: readonly string[] | undefined;

  /** @param file - `undefined` on a node without state */
  constructor(file: string | undefined, logger: Logger) {
    this.#file = file;
    this.#logger = logger;
  }

  has(namespace: string, imageId: string): boolean {
    return this.#read().includes(`${namespace}/${imageId}`);
  }

  add(namespace: string, imageId: string): void {
    const isKnown = this.has(namespace, imageId);
    const pull = `${namespace}/${imageId}`;
    this.#pulls = [...this.#read().filter((each) => each !== pull), pull].slice(-MAX_PULLS);
    if (isKnown || this.#file === undefined) return;
    try {
      replaceFileSync(this.#file, JSON.stringify(this.#pulls), { flush: 'directory' });
    } catch (error) {
      this.#logger.warn('failed to record a pulled image', { image_id: imageId, error: errorMessage(error) });
    }
  }

  #read(): readonly string[] {
    try {
      if (this.#file !== undefined) this.#pulls ??= tryDecodeJson(PULLS, readFileSync(this.#file, 'utf8'));
    } catch {
      // Without the file, each image is pulled again.
    }
    return (this.#pulls ??= []);
  }
}
