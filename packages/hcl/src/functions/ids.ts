import { createHash, randomUUID } from 'node:crypto';
import { TEXT } from '../values/type.js';
import { text } from '../values/value.js';
import { stringArgument } from './arguments.js';
import { FunctionError, type HclFunction } from './hcl-function.js';

const NAMESPACES: Readonly<Record<string, string>> = {
  dns: '6ba7b810-9dad-11d1-80b4-00c04fd430c8',
  url: '6ba7b811-9dad-11d1-80b4-00c04fd430c8',
  oid: '6ba7b812-9dad-11d1-80b4-00c04fd430c8',
  x500: '6ba7b814-9dad-11d1-80b4-00c04fd430c8',
};
const UUID = /^[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}$/i;

export const ID_FUNCTIONS: Readonly<Record<string, HclFunction>> = {
  uuidv4: { parameters: [], returns: TEXT, call: () => text(randomUUID()) },
  uuidv5: {
    parameters: [
      { name: 'namespace', type: TEXT },
      { name: 'name', type: TEXT },
    ],
    returns: TEXT,
    call: ([namespace, name]) => text(namedUuid(namespaceId(stringArgument(namespace)), stringArgument(name))),
  },
};

function namespaceId(namespace: string): string {
  const id = NAMESPACES[namespace] ?? namespace;
  if (UUID.test(id)) return id;
  const reason = id.length === 36 ? 'invalid UUID format' : `invalid UUID length: ${Buffer.byteLength(id)}`;
  throw new FunctionError(`uuidv5() doesn't support namespace ${namespace} (${reason})`);
}

/** Version 5 UUID, which is always the same for the same name. */
function namedUuid(namespace: string, name: string): string {
  const bytes = createHash('sha1')
    .update(Buffer.from(namespace.replaceAll('-', ''), 'hex'))
    .update(name)
    .digest();
  bytes.writeUInt8((bytes.readUInt8(6) & 0x0f) | 0x50, 6);
  bytes.writeUInt8((bytes.readUInt8(8) & 0x3f) | 0x80, 8);
  return bytes.toString('hex', 0, 16).replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
}
