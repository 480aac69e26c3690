import { encodeJson, type FlagTable, type FlagValues } from '@steppe/values';
import { UsageError } from './command.js';
import { renderGoTemplate } from '../format/go-template.js';

/** Output flags of commands that print a table by default. */
export const OUTPUT_FLAGS = {
  json: { kind: 'bool', usage: 'print as JSON' },
  t: { kind: 'string', usage: 'format the output with a Go template' },
} as const satisfies FlagTable;

/**
 * The data in the format that the flags select; `undefined` if they select none.
 * @throws UsageError if both formats are selected
 */
export function formatted({ json, t }: FlagValues<typeof OUTPUT_FLAGS>, data: unknown): string | undefined {
  if (json === true && t !== undefined) throw new UsageError('Both json and template formatting are not allowed');
  if (json === true) return encodeJson(data, { pretty: true });
  return t === undefined ? undefined : `${renderGoTemplate(t, data)}\n`;
}
