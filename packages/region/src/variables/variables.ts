import type { Variable, VariableKey } from '@steppe/domain';
import type { VariableItems } from '@steppe/domain/internal';
import type { Clock } from '@steppe/runtime';
import type { StateReader, StateStore } from '@steppe/state';
import { variableKey, VARIABLES, type VariableRow } from '@steppe/state/internal';
import { regionError } from '../errors.js';
import { changeVariable, readVariable, type VariableObstacle, type VariableOutcome } from './change-variable.js';

export interface VariablesDeps {
  readonly state: StateStore;
  readonly clock: Clock;
}

/** Conditions of a write. */
export interface VariableConditions {
  /** The index that the variable must have; 0 if it must not exist; `undefined` for any. */
  readonly checkIndex: number | undefined;
  /** Id of the lock that the caller holds; empty if none. */
  readonly lockId: string;
}

/** Variables, which are stored with encrypted items. */
export class Variables {
  readonly #deps: VariablesDeps;

  constructor(deps: VariablesDeps) {
    this.#deps = deps;
  }

  /**
   * Creates a variable, or replaces all of its items.
   * @throws VARIABLE_REFUSED, SIGNING_KEY_MISSING, and what a transaction throws
   */
  async put(
    { items, ...variable }: VariableKey & { readonly items: VariableItems },
    conditions: VariableConditions,
  ): Promise<VariableOutcome<Variable>> {
    if (Object.keys(items).length === 0) {
      throw regionError('VARIABLE_REFUSED', 'variable missing required Items object');
    }
    return changeVariable(this.#deps, variable, (current, reader) => {
      const kept = { lock: current?.lock, delayedUntilMs: current?.delayedUntilMs ?? 0 };
      return conflictWith(reader, current, conditions) ?? { items, ...kept };
    });
  }

  /** Deletes a variable if it exists. @throws what a transaction throws */
  async delete(variable: VariableKey, conditions: VariableConditions): Promise<VariableOutcome<void>> {
    const { index, value } = await this.#deps.state.transact((tx) => {
      const key = variableKey(variable);
      const obstacle = conflictWith(tx, tx.get(VARIABLES, key), conditions);
      if (obstacle === undefined) tx.delete(VARIABLES, key);
      return obstacle;
    });
    return value ?? { kind: 'done', index, value: undefined };
  }
}

function conflictWith(
  reader: StateReader,
  current: VariableRow | undefined,
  { checkIndex, lockId }: VariableConditions,
): VariableObstacle | undefined {
  if (checkIndex !== undefined && checkIndex !== (current?.valueIndex ?? 0)) {
    return { kind: 'changed', current: current === undefined ? undefined : readVariable(reader, current) };
  }
  // A caller whose lock has expired must find out.
  return (current?.lock?.id ?? '') === lockId ? undefined : { kind: 'locked' };
}
