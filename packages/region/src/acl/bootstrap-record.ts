import { DutyService, replaceFile } from '@steppe/runtime/internal';
import { ACL_BOOTSTRAP, ACL_BOOTSTRAP_KEY } from '@steppe/state/internal';
import { existsSync } from 'node:fs';
import type { AclBootstrapDeps } from './acl-bootstrap.js';
import { expectsBootstrap, lostStateText, type BootstrapFiles } from './bootstrap-files.js';

const WAIT_MS = 3_600_000;
const TEXT = 'The ACLs of this region were bootstrapped. If its state is lost, this file prevents another bootstrap.\n';

/** Records the bootstrap outside of the state, on every server, and reports a state that has lost it. */
export class BootstrapRecord extends DutyService {
  readonly name = 'acl-bootstrap-record';
  readonly #files: BootstrapFiles | undefined;
  readonly #deps: AclBootstrapDeps;

  constructor(files: BootstrapFiles | undefined, deps: AclBootstrapDeps) {
    super({ task: 'record the bootstrap of ACLs' }, deps);
    this.#files = files;
    this.#deps = deps;
  }

  hasLostState(): boolean {
    const [files, { state }] = [this.#files, this.#deps];
    if (files === undefined || !state.isLoaded) return false;
    return state.snapshot().get(ACL_BOOTSTRAP, ACL_BOOTSTRAP_KEY) === undefined && expectsBootstrap(files);
  }

  protected async round(signal: AbortSignal): Promise<number | undefined> {
    const [files, { state, logger }] = [this.#files, this.#deps];
    if (files === undefined) return undefined;
    const snapshot = state.snapshot();
    const isDone = snapshot.get(ACL_BOOTSTRAP, ACL_BOOTSTRAP_KEY) !== undefined;
    const loss = this.hasLostState() ? lostStateText(files.isFromInit) : undefined;
    logger.faults?.set(this, loss);
    if (loss !== undefined) logger.error(loss);
    if (isDone && !existsSync(files.recordFile)) await replaceFile(files.recordFile, TEXT);
    await state.waitBeyond({ table: ACL_BOOTSTRAP }, snapshot.index, { timeoutMs: WAIT_MS, signal });
    return 0;
  }
}
