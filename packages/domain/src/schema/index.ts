/**
 * Valibot schemas of RPC requests and stored records. Not a public API. The other entries export only their types, so
 * that commands and libraries start without loading Valibot.
 * @packageDocumentation
 */
export { NODE, NODE_ADMISSION, NODE_RESOURCES, nodeId } from '../node/node.js';
export { fitRegistration, VOLUME_ROOM_BYTES } from '../node/fit-registration.js';
export { NODE_REGISTRATION } from '../node/node-registration.js';
export {
  ALLOCATIONS_QUERY,
  DISK_QUERY,
  HELD_IDENTITY,
  MACHINE_CLAIM,
  IDENTITY_QUERY,
  MAX_NODE_ITEMS,
  NODE_INTRODUCTION,
  PREDECESSORS_QUERY,
  VOLUMES_QUERY,
} from '../node/node-messages.js';
export { ALLOC_REPORT, MAX_REPORTED_ALLOCATIONS, USAGE_REPORT, VOLUME_REPORT } from '../node/node-reports.js';
export { STORED_SERVICE } from '../service/stored-service.js';
export { STORED_VOLUME } from '../volume/stored-volume.js';
export { plainSchema } from './plain-schema.js';
export type { PlainSchema } from './plain-schema.js';
export {
  count,
  fields,
  fieldsFor,
  integer,
  jsonBytes,
  list,
  MAX_NAME_LENGTH,
  name,
  record,
  request,
  text,
  truncatedText,
} from './schema-parts.js';
export type { Fields, Infer, Schema } from './schema-parts.js';
export { decodeStored } from './stored-value.js';
export { LEAVE_FILES, LEAVE_REPLY, LEAVE_REQUEST } from '../member/leave-request.js';
export type { LeaveOutcome, LeaveRequest } from '../member/leave-request.js';
