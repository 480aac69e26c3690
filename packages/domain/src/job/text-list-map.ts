import type { WireField } from '../wire/wire-schema.js';
import { mapOf, textList } from '../wire/wire-schema.js';

/** Lists of strings by name, such as the headers of a request. */
export const textListMap = (name: string): WireField<Readonly<Record<string, readonly string[]>>> =>
  mapOf(name, textList(''));
