import type { Hcl1Value } from '@steppe/hcl';
import { isObject } from '@steppe/values/internal';
import type { FreeForm } from './field.js';
import { freeForm, labelled } from './free-form.js';

type FormMap = { readonly [key: string]: FreeForm };

const isMap = (form: FreeForm | undefined): form is FormMap => isObject(form);

/** Converts the value to its JSON form. Blocks with labels become one map by label; other repeated keys become a list. */
export function plainForm(value: Hcl1Value): FreeForm {
  if (value.kind === 'list') return value.items.map(plainForm);
  if (value.kind !== 'object') return freeForm(value);
  const keys = new Set(value.entries.map(({ key }) => key));
  return Object.fromEntries(
    Array.from(keys, (key) => {
      const entries = value.entries.filter((entry) => entry.key === key);
      const forms = entries.map((entry) => plainForm(labelled(entry.labels, entry.value)));
      const isOne = forms.length === 1 || entries.every(({ labels }) => labels.length > 0);
      return [key, isOne ? forms.reduce(mergePlain) : forms];
    }),
  );
}

/** Merges maps key by key at every depth; any other value replaces the earlier one. */
export function mergePlain(base: FreeForm | undefined, value: FreeForm): FreeForm {
  if (!isMap(base) || !isMap(value)) return value;
  const merged = Object.entries(value).map(([key, inner]): [string, FreeForm] => [
    key,
    Object.hasOwn(base, key) ? mergePlain(base[key], inner) : inner,
  ]);
  return { ...base, ...Object.fromEntries(merged) };
}
