export {
  ANYTHING,
  DECIMAL,
  FLAG,
  INTEGER,
  NANOSECONDS,
  TEXT,
  TIME,
  UNIX_TIME,
  accepted,
  called,
  listOf,
  mapOf,
  named,
  objectOf,
  oneOf,
  orNull,
  withFields,
  withoutFields,
  written,
  writtenSparsely,
} from '../openapi/json-schema.js';
export type { JsonSchema, JsonType, Shape, ObjectSchema, WireShape } from '../openapi/json-schema.js';
export { AGENT, ALL, FILTER, NAMESPACE, PREFIX } from '../openapi/parameters.js';
