import { DutyService, replaceFile } from '@steppe/runtime/internal';
import { ACL_BOOTSTRAP, ACL_BOOTSTRAP_KEY, type StateStore } from '@steppe/state';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { AclBootstrapDeps } from './acl-bootstrap.js';

const WAIT_MS = 3_600_000;
const TEXT = 'The ACLs of this region were bootstrapped. If its state is lost, this file prevents another bootstrap.\n';

/** They lie outside of the directory `server`, so that they outlast it. */
export const bootstrapFilesIn = (dataDir: string): { readonly digestFile: string; readonly recordFile: string } => ({
  digestFile: join(dataDir, 'acl-bootstrap-digest'),
  recordFile: join(dataDir, 'acl-bootstrapped'),
});

/** Records the bootstrap outside of the state, on every server, so that a lost state is not taken for a new one. */
export class BootstrapRecord extends DutyService {
  readonly name = 'acl-bootstrap-record';
  readonly #file: string | undefined;
  readonly #state: StateStore;

  constructor(file: string | undefined, deps: AclBootstrapDeps) {
    super({ task: 'record the bootstrap of ACLs' }, deps);
    this.#file = file;
    this.#state = deps.state;
  }

  protected async round(signal: AbortSignal): Promise<number | undefined> {
    if (this.#file === undefined) return undefined;
    const snapshot = this.#state.snapshot();
    if (snapshot.get(ACL_BOOTSTRAP, ACL_BOOTSTRAP_KEY) !== undefined && !existsSync(this.#file))
      await replaceFile(this.#file, TEXT);
    await this.#state.waitBeyond({ table: ACL_BOOTSTRAP }, snapshot.index, { timeoutMs: WAIT_MS, signal });
    return 0;
  }
}
