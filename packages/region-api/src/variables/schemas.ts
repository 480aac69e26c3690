import { VARIABLE_WIRE } from '@steppe/domain';
import { accepted, INTEGER, mapOf, named, objectOf, TEXT, UNIX_TIME } from '@steppe/http/schema';

const LOCK = named('VariableLock', objectOf({ ID: TEXT, LockDelay: TEXT, TTL: TEXT }));
const FIELDS = {
  CreateIndex: INTEGER,
  CreateTime: UNIX_TIME,
  ModifyIndex: INTEGER,
  ModifyTime: UNIX_TIME,
  Namespace: TEXT,
  Path: TEXT,
};

/** Only callers with a management token see locks. */
export const VARIABLE_METADATA = named('VariableMetadata', objectOf(FIELDS, { Lock: LOCK }));
export const VARIABLE = named('Variable', objectOf(FIELDS, { Items: mapOf(TEXT), Lock: LOCK }));
export const VARIABLE_INPUT = accepted(VARIABLE_WIRE);
