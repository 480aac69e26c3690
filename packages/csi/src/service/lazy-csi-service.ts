import { existsSync } from 'node:fs';
import type { CsiHost, CsiService } from '@steppe/client/internal';
import type { CsiCall, CsiResult } from '@steppe/domain/csi/internal';
import type { Clock, Logger } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import type { CsiNode } from './csi-node.js';

interface Deps {
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Loads the {@link CsiNode} on first use, or at the start if an earlier agent has used it. */
export class LazyCsiService implements CsiService {
  readonly #deps: Deps;
  #host: CsiHost | undefined;
  #loading: Promise<CsiNode> | undefined;
  #node: CsiNode | undefined;

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  get registration(): CsiService['registration'] {
    return this.#node?.plugins.registration ?? {};
  }

  async start(host: CsiHost): Promise<void> {
    this.#host = host;
    if (host.directory === undefined || !existsSync(host.directory)) return;
    await this.load().catch((error: unknown) =>
      this.#deps.logger.error('failed to restore CSI plugins and volumes', { error: errorMessage(error) }),
    );
  }

  async load(): Promise<CsiNode> {
    const host = this.#host;
    if (host === undefined) throw new Error('the client is not running');
    this.#loading ??= import('./csi-node.js').then(({ CsiNode }) => CsiNode.restore(host, this.#deps));
    try {
      this.#node = await this.#loading;
      return this.#node;
    } catch (error) {
      this.#loading = undefined;
      throw error;
    }
  }

  async call(call: CsiCall, signal: AbortSignal): Promise<CsiResult> {
    return (await this.load()).call(call, signal);
  }

  async release(allocIds: readonly string[], signal: AbortSignal): Promise<void> {
    this.#node?.volumes.release(allocIds);
    await this.#node?.volumes.waitForReleases(signal);
  }

  async stop(): Promise<void> {
    this.#host = undefined;
    const node = await this.#loading?.catch(() => undefined);
    await node?.stop();
  }
}
