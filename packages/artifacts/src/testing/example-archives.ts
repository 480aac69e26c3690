import { packTar, type TarHeader } from 'modern-tar';
import { crc32, gzipSync } from 'node:zlib';

/** Content of a file, or the header of any other entry. */
export type ExampleEntry = string | Omit<TarHeader, 'name' | 'size'>;

export async function exampleTarGz(entries: Readonly<Record<string, ExampleEntry>>): Promise<Buffer> {
  const packed = await packTar(
    Object.entries(entries).map(([name, entry]) =>
      typeof entry === 'string'
        ? { header: { name, size: Buffer.byteLength(entry) }, body: entry }
        : { header: { ...entry, name, size: 0 } },
    ),
  );
  return gzipSync(packed);
}

/** A zip archive without compression. @param modes - type and permissions by name; default: a regular file */
export function exampleZip(
  files: Readonly<Record<string, string>>,
  modes: Readonly<Record<string, number>> = {},
): Buffer {
  const parts: Buffer[] = [];
  const index: Buffer[] = [];
  let offset = 0;
  for (const [name, content] of Object.entries(files)) {
    const [path, data] = [Buffer.from(name), Buffer.from(content)];
    // Version, flags, method, time and date are the same in both headers.
    const common = Buffer.alloc(26);
    common.writeUInt16LE(20, 0);
    common.writeUInt16LE(0x5021, 8);
    common.writeUInt32LE(crc32(data), 10);
    common.writeUInt32LE(data.length, 14);
    common.writeUInt32LE(data.length, 18);
    common.writeUInt16LE(path.length, 22);
    const rest = Buffer.alloc(14);
    rest.writeUInt32LE((modes[name] ?? 0o100644) * 0x1_0000, 6);
    rest.writeUInt32LE(offset, 10);
    // Made on Unix, which stores modes.
    index.push(Buffer.from('PK\x01\x02\x14\x03', 'latin1'), common, rest, path);
    const local = [Buffer.from('PK\x03\x04', 'latin1'), common, path, data];
    parts.push(...local);
    offset += Buffer.concat(local).length;
  }
  const end = Buffer.alloc(18);
  const count = Object.keys(files).length;
  end.writeUInt16LE(count, 4);
  end.writeUInt16LE(count, 6);
  end.writeUInt32LE(Buffer.concat(index).length, 8);
  end.writeUInt32LE(offset, 12);
  return Buffer.concat([...parts, ...index, Buffer.from('PK\x05\x06', 'latin1'), end]);
}
