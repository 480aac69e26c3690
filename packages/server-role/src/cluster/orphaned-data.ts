import type { StatsSection } from '@steppe/agent-core';
import type { EventSubscriber } from '@steppe/extension';
import { EVENT_CURSORS } from '@steppe/region/internal';
import type { Logger, Phase, Startable } from '@steppe/runtime';
import type { StateStore } from '@steppe/state';
import { orphanedTables } from '@steppe/state/internal';

interface OrphanedDataDeps {
  readonly state: StateStore;
  readonly subscribers: readonly EventSubscriber[];
  readonly logger: Logger;
}

/** Reports stored tables and cursors of event subscribers for which this server has no extension. */
export class OrphanedData implements Startable, StatsSection {
  readonly name = 'orphaned';
  readonly phase: Phase = 'work';
  readonly #deps: OrphanedDataDeps;
  #logged: Readonly<Record<'table' | 'subscriber', readonly string[]>> = { table: [], subscriber: [] };
  #unlisten: (() => void) | undefined;

  constructor(deps: OrphanedDataDeps) {
    this.#deps = deps;
  }

  async start(): Promise<void> {
    const { state } = this.#deps;
    const tables = Array.from(state.snapshot().tables(), ({ table }) => table);
    const builtIn = new Set(tables.filter((each) => each.isBuiltIn === true).map(({ name }) => name));
    builtIn.delete(EVENT_CURSORS.name);
    this.#log();
    // Another server may have the extension, and a restored snapshot may hold its data.
    this.#unlisten = state.onDidCommit((commit) => {
      if (commit?.mutations.every(({ table }) => builtIn.has(table)) !== true) this.#log();
    });
  }

  async stop(): Promise<void> {
    this.#unlisten?.();
  }

  read(): Readonly<Record<string, string>> {
    const { table, subscriber } = this.#find();
    return {
      ...(table.length > 0 && { tables: table.join(',') }),
      ...(subscriber.length > 0 && { cursors: subscriber.join(',') }),
    };
  }

  #find(): Readonly<Record<'table' | 'subscriber', readonly string[]>> {
    const { state, subscribers } = this.#deps;
    const snapshot = state.snapshot();
    const cursors = snapshot.rows(EVENT_CURSORS).map(({ name }) => name);
    return {
      table: orphanedTables(snapshot),
      subscriber: cursors.filter((cursor) => !subscribers.some(({ name }) => name === cursor)),
    };
  }

  #log(): void {
    const found = this.#find();
    for (const kind of ['table', 'subscriber'] as const) {
      for (const name of found[kind].filter((each) => !this.#logged[kind].includes(each))) {
        this.#deps.logger.warn('stored data belongs to an extension that this server lacks', { [kind]: name });
      }
    }
    this.#logged = found;
  }
}
