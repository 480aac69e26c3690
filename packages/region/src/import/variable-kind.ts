import { VARIABLE_WIRE, type Variable } from '@steppe/domain';
import type { StateReader } from '@steppe/state';
import { variableKey, VARIABLES } from '@steppe/state/internal';
import { isDeepStrictEqual } from 'node:util';
import { regionError } from '../errors.js';
import { requireNamespace } from '../variables/change-variable.js';
import { openItems, sealItems } from '../variables/items-cipher.js';
import { itemsProblem, pathProblem } from '../variables/variable-problems.js';
import { requireKey } from '../workload/active-key.js';
import type { ObjectKind, PreparedObject } from './object-kind.js';

export const VARIABLE_KIND: ObjectKind = {
  table: VARIABLES,
  decode(json) {
    const given = VARIABLE_WIRE.decode(json, 'Variable');
    return {
      key: variableKey(given),
      revision: `${given.modifyIndex} ${given.modifyTimeMs}`,
      prepare: (reader) => preparedVariable(reader, given),
    };
  },
  userIndex: (reader, key) => reader.get(VARIABLES, key)?.valueIndex,
};

function preparedVariable(reader: StateReader, given: Variable): PreparedObject {
  const { namespace, path, items, createTimeMs, modifyTimeMs } = given;
  const problem = pathProblem(path) ?? itemsProblem(items);
  if (problem !== undefined) throw regionError('VARIABLE_REFUSED', problem);
  requireNamespace(reader, given);
  const stored = reader.get(VARIABLES, variableKey(given));
  return {
    isSame: stored !== undefined && isDeepStrictEqual({ ...openItems(reader, stored) }, { ...items }),
    omissions: given.lock === undefined ? [] : ['its lock, which its holder renews with Nomad only'],
    write(tx) {
      if (stored?.lock !== undefined) throw regionError('VARIABLE_LOCKED');
      const row = { namespace, path, createTimeMs, modifyTimeMs, delayedUntilMs: stored?.delayedUntilMs ?? 0 };
      tx.put(VARIABLES, { ...row, ...sealItems(requireKey(tx), items), valueIndex: 0 });
    },
  };
}
