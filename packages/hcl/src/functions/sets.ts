import type { Budget } from '../evaluation/budget.js';
import { convert } from '../values/convert.js';
import { compareValues, setOfValues } from '../values/equal.js';
import { ANY, setOf, type Type } from '../values/type.js';
import { commonType } from '../values/unify.js';
import { list, tuple, type Value } from '../values/value.js';
import { itemsOf, listAt } from './arguments.js';
import { FunctionError, type HclFunction } from './hcl-function.js';

/** Creates a function that receives the sorted, distinct items of each set. */
const setFunction = (combine: (sets: readonly (readonly Value[])[]) => Iterable<Value>): HclFunction => ({
  parameters: [{ name: 'first_set', type: ANY }],
  rest: { name: 'other_sets', type: ANY },
  call: (args, { budget }) => {
    const lists = args.map((_, at) => listAt(args, at));
    const element = commonType(lists.map((items) => items.element));
    if (element === undefined) throw new FunctionError('all sets must have elements of the same type');
    budget.takeElements(lists.reduce((sum, { items }) => sum + items.length, 0));
    return setOfValues(element, combine(lists.map((items) => itemsOf(convert(items, setOf(element))) ?? [])));
  },
});

export const SET_FUNCTIONS: Readonly<Record<string, HclFunction>> = {
  setunion: setFunction((sets) => sets.flat()),
  setintersection: setFunction((sets) => sets.reduce(intersection)),
  setproduct: {
    parameters: [],
    rest: { name: 'sets', type: ANY },
    call: (args, { budget }) => {
      if (args.length < 2) throw new FunctionError('at least two arguments are required');
      const lists = args.map((_, at) => listAt(args, at));
      const element: Type = { kind: 'tuple', elements: lists.map((items) => items.element) };
      const rows = product(
        lists.map(({ items }) => items),
        budget,
      );
      return args.every(({ kind }) => kind === 'set') ? setOfValues(element, rows) : list(element, rows);
    },
  },
};

/** Common items of two sorted lists. */
function intersection(a: readonly Value[], b: readonly Value[]): readonly Value[] {
  const common: Value[] = [];
  let at = 0;
  for (const item of a) {
    let other = b[at];
    while (other !== undefined && compareValues(other, item) < 0) other = b[(at += 1)];
    if (other !== undefined && compareValues(other, item) === 0) common.push(item);
  }
  return common;
}

/** The Cartesian product; the last list varies fastest. */
function product(lists: readonly (readonly Value[])[], budget: Budget): readonly Value[] {
  const count = lists.reduce((total, items) => total * items.length, 1);
  budget.takeElements(count);
  budget.takeSteps(count * lists.length);
  let rows: readonly (readonly Value[])[] = count === 0 ? [] : [[]];
  for (const items of lists) rows = rows.flatMap((row) => items.map((item) => [...row, item]));
  return rows.map(tuple);
}
