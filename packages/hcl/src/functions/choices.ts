import { ANY } from '../values/type.js';
import { unify } from '../values/unify.js';
import type { Value } from '../values/value.js';
import { itemsOf } from './arguments.js';
import { FunctionError, type HclFunction } from './hcl-function.js';

/** Converts all arguments to one type, and returns the first one that meets a condition. */
const firstOf = (counts: (value: Value) => boolean): HclFunction => ({
  parameters: [],
  rest: { name: 'vals', type: ANY, allowsNull: true },
  call: (args) => {
    const values = unify(args);
    if (values === undefined) throw new FunctionError('all arguments must have the same type');
    const found = values.find(counts);
    if (found === undefined) throw new FunctionError('no non-null arguments');
    return found;
  },
});

export const CHOICE_FUNCTIONS: Readonly<Record<string, HclFunction>> = {
  coalesce: firstOf(({ kind }) => kind !== 'null'),
  coalescelist: firstOf((value) => (itemsOf(value)?.length ?? 0) > 0),
};
