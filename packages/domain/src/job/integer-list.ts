import { integer, listOf, type WireField } from '../wire/wire-schema.js';

export const integerList = (name: string): WireField<readonly number[]> => listOf(name, integer(''));
