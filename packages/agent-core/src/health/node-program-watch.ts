import type { Clock, Logger, Phase } from '@steppe/runtime';
import { abortable, DutyService, NodeProgram } from '@steppe/runtime/internal';
import { reservedName } from '@steppe/values/internal';

const CHECK_MS = 5_000;

/** Reports that the agent's Node.js has been removed or replaced. Tasks, downloads and templates all start processes with it. */
export class NodeProgramWatch extends DutyService {
  readonly name = reservedName('node-program');
  override readonly phase: Phase = 'listen';
  readonly #logger: Logger;
  readonly #program: NodeProgram;
  #reported: string | undefined;

  constructor(deps: { readonly clock: Clock; readonly logger: Logger }, program = new NodeProgram()) {
    super({ task: 'check Node.js', intervalMs: CHECK_MS, delayMs: CHECK_MS }, deps);
    this.#logger = deps.logger;
    this.#program = program;
  }

  protected async round(signal: AbortSignal): Promise<void> {
    const found = await abortable(this.#program.inspect(), signal);
    const running = process.versions.node;
    // Health is public, so only the log has the path and the versions.
    let fault: string | undefined;
    if ('problem' in found)
      fault = `the agent's Node.js ${found.problem}, so new tasks and helper processes fail; put it back, or restart the agent with another one, after correcting its path in any systemd units`;
    else if (found.node !== running)
      fault =
        "the agent's Node.js has been replaced by another version, which new and restarted tasks get; restart the agent";
    if (fault === this.#reported) return;
    this.#reported = fault;
    this.#logger.faults?.set(this, fault);
    const fields = { path: this.#program.path, running, ...('node' in found && { installed: found.node }) };
    if (fault === undefined) this.#logger.info("the agent's Node.js is back", fields);
    else this.#logger.warn(fault, fields);
  }
}
