/** The fields of a tar entry, as bytes with one in each character. Nothing is validated. */
export interface RawEntry {
  readonly name: string;
  readonly flag?: string;
  readonly body?: string;
  readonly target?: string;
  readonly mode?: number;
  /** Overwrites parts of the header, by offset. */
  readonly fields?: Readonly<Record<number, string>>;
}

const BLOCK = 512;

/** Builds archives that no tar program would write. */
export const rawTar = (...entries: readonly RawEntry[]): Buffer =>
  Buffer.concat([...entries.map(encode), Buffer.alloc(2 * BLOCK)]);

/** An extended header; with the flag `g`, a global one. */
export function paxEntry(records: readonly (readonly [string, string | number])[], flag = 'x'): RawEntry {
  const lines = records.map(([key, value]) => {
    const rest = ` ${key}=${value}\n`;
    return `${rest.length + `${rest.length + `${rest.length}`.length}`.length}${rest}`;
  });
  return { name: 'pax', flag, body: lines.join('') };
}

function encode({ name, flag = '0', body = '', target = '', mode = 0o755, fields }: RawEntry): Buffer {
  const blocks = Buffer.alloc(BLOCK * (1 + Math.ceil(body.length / BLOCK)));
  const all = { 0: name, 100: mode.toString(8), 124: body.length.toString(8), 156: flag, 157: target, ...fields };
  for (const [at, text] of Object.entries({ 148: ' '.repeat(8), 257: 'ustar\x0000', ...all })) {
    blocks.write(text, Number(at), 'latin1');
  }
  blocks.write(`${blocks.reduce((sum, byte) => sum + byte, 0).toString(8)}\0`, 148);
  blocks.write(body, BLOCK, 'latin1');
  return blocks;
}
