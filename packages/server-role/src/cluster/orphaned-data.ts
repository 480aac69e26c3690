import type { StatsSection } from '@steppe/agent-core';
import type { EventSubscriber } from '@steppe/extension';
import { EVENT_CURSORS, REGION_RULES, type RegionRules } from '@steppe/region/internal';
import type { Logger, Phase, Startable } from '@steppe/runtime';
import type { StateStore } from '@steppe/state';
import { orphanedTables } from '@steppe/state/internal';

interface OrphanedDataDeps {
  readonly state: StateStore;
  readonly subscribers: readonly EventSubscriber[];
  readonly rules: RegionRules;
  readonly logger: Logger;
}

type Orphans = Readonly<Record<'table' | 'subscriber' | 'rule', readonly string[]>>;

/** Reports stored tables, cursors of event subscribers and rules for which this server has no extension. */
export class OrphanedData implements Startable, StatsSection {
  readonly name = 'orphaned';
  readonly phase: Phase = 'work';
  readonly #deps: OrphanedDataDeps;
  #logged: Orphans = { table: [], subscriber: [], rule: [] };
  #unlisten: (() => void) | undefined;

  constructor(deps: OrphanedDataDeps) {
    this.#deps = deps;
  }

  async start(): Promise<void> {
    const { state } = this.#deps;
    const tables = Array.from(state.snapshot().tables(), ({ table }) => table);
    const builtIn = new Set(tables.filter((each) => each.isBuiltIn === true).map(({ name }) => name));
    builtIn.delete(EVENT_CURSORS.name);
    builtIn.delete(REGION_RULES.name);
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
    const { table, subscriber, rule } = this.#find();
    return {
      ...(table.length > 0 && { tables: table.join(',') }),
      ...(subscriber.length > 0 && { cursors: subscriber.join(',') }),
      ...(rule.length > 0 && { rules: rule.join(',') }),
    };
  }

  #find(): Orphans {
    const { state, subscribers, rules } = this.#deps;
    const snapshot = state.snapshot();
    const cursors = snapshot.rows(EVENT_CURSORS).map(({ name }) => name);
    return {
      table: orphanedTables(snapshot),
      subscriber: cursors.filter((cursor) => !subscribers.some(({ name }) => name === cursor)),
      rule: rules.missing().map(({ name }) => name),
    };
  }

  #log(): void {
    const found = this.#find();
    for (const kind of ['table', 'subscriber', 'rule'] as const) {
      for (const name of found[kind].filter((each) => !this.#logged[kind].includes(each))) {
        this.#deps.logger.warn('stored data belongs to an extension that this server lacks', { [kind]: name });
      }
    }
    this.#logged = found;
  }
}
