/** An SMBIOS 2.0 structure for a processor socket; speeds in MHz. */
export function processorStructure({ current = 0, max = 0, isPopulated = true }): Buffer {
  const fields = Buffer.alloc(0x1a);
  fields.set([4, fields.length, 0, 4, 1, 3]);
  fields.writeUInt16LE(max, 0x14);
  fields.writeUInt16LE(current, 0x16);
  fields[0x18] = isPopulated ? 0x41 : 0;
  return Buffer.concat([fields, Buffer.from('CPU 0\0\0')]);
}

/** The structures, between one without strings and the end of the table. */
export const smbiosTable = (...structures: readonly Buffer[]): Buffer =>
  Buffer.concat([Buffer.of(126, 4, 0, 0, 0, 0), ...structures, Buffer.of(127, 4, 1, 0, 0, 0)]);
