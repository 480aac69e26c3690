import { nodes } from './cluster-sources.js';
import type { Item } from './item.js';
import type { Source } from './source.js';
import { jobs } from './work-sources.js';

/** The buttons that begin a command, each with the objects on whose page it is. */
const VERBS: readonly (readonly [button: string, objects: Source])[] = [
  ['Stop', jobs],
  ['Drain', nodes],
];

/** Finds actions on other pages, such as `stop web`. A verb alone offers the first objects. */
export const actions: Source = async (query) => {
  const [, verb = '', name = ''] = /^(\S+)\s*(.*)/.exec(query.text) ?? [];
  const [button, objects] = VERBS.find(([each]) => each.toLowerCase() === verb.toLowerCase()) ?? [];
  if (button === undefined || objects === undefined) return [];
  const found = await objects({ ...query, text: name });
  return found
    .filter(({ isPast }) => isPast !== true)
    .map(({ title, details = [], status, href = '' }): Item => {
      const isDestructive = button === 'Stop';
      return { kind: 'Actions', title: `${button} ${title}`, details, status, href, button, isDestructive };
    });
};
