import type { Node } from '@steppe/domain';
import type { Clock, Logger } from '@steppe/runtime';
import { DutyService } from '@steppe/runtime/internal';
import type { Leadership, StateReader, StateStore, WatchTarget } from '@steppe/state';
import { CSI_ATTACHERS, CSI_VOLUMES, NODES } from '@steppe/state/internal';
import { controllerCapabilities } from './plugin-calls.js';

interface AttacherRecordsDeps {
  readonly state: StateStore;
  readonly leadership: Leadership;
  readonly clock: Clock;
  readonly logger: Logger;
}

const IDLE_MS = 3_600_000;
const CONTROLLERS: WatchTarget<Node> = {
  table: NODES,
  matters: (_, after) => after?.csiControllerPlugins !== undefined,
};

/** Records which plugins attach their volumes, so that none is mounted unattached once its controller's job is gone. */
export class AttacherRecords extends DutyService {
  readonly name = 'csi-attachers';
  readonly #state: StateStore;

  constructor(deps: AttacherRecordsDeps) {
    super({ task: 'record the capabilities of CSI plugins', intervalMs: IDLE_MS, whileLeading: deps.leadership }, deps);
    this.#state = deps.state;
  }

  protected async round(signal: AbortSignal): Promise<number> {
    const { index } = this.#state;
    const outdated = findOutdated(this.#state.snapshot());
    for (const id of outdated) {
      await this.#state.transact((tx) => {
        if (attaches(tx, id)) tx.put(CSI_ATTACHERS, { id });
        else tx.delete(CSI_ATTACHERS, id);
      });
    }
    if (outdated.length === 0)
      await this.#state.waitBeyond([CONTROLLERS, { table: CSI_VOLUMES }], index, { timeoutMs: IDLE_MS, signal });
    return 0;
  }
}

function findOutdated(reader: StateReader): readonly string[] {
  const recorded = new Set(reader.rows(CSI_ATTACHERS).map(({ id }) => id));
  const running = [...reader.ordered(NODES, 'csiController')].flatMap((node) =>
    Object.keys(node.csiControllerPlugins ?? {}),
  );
  return [...new Set([...recorded, ...running])].filter((id) => attaches(reader, id) !== recorded.has(id));
}

/** The last controller decides. A plugin is forgotten with its last volume. */
function attaches(reader: StateReader, id: string): boolean {
  const [volume] = reader.find(CSI_VOLUMES, 'plugin', id);
  if (volume === undefined) return false;
  return (
    controllerCapabilities(reader, id)?.includes('PUBLISH_UNPUBLISH_VOLUME') ??
    reader.get(CSI_ATTACHERS, id) !== undefined
  );
}
