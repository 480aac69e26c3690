import { VARIABLE_WIRE } from '@steppe/domain';
import { LOCK_WIRE } from '@steppe/domain/internal';
import { accepted, mapOf, TEXT, withFields, withoutFields, written } from '@steppe/http/schema';

const LOCK = { Lock: written(LOCK_WIRE) };

/** Only callers with a management token see locks. */
export const VARIABLE_METADATA = written(VARIABLE_WIRE, (schema) =>
  withFields('VariableMetadata', {}, LOCK)(withoutFields('', 'Items')(schema)),
);

export const VARIABLE = written(VARIABLE_WIRE, withFields('Variable', {}, { ...LOCK, Items: mapOf(TEXT) }));
export const VARIABLE_INPUT = accepted(VARIABLE_WIRE);
