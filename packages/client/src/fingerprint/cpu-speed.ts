import type { TextReader } from '../host/text-reader.js';
import { unlessUnsupported } from './unless-absent.js';

export type BytesReader = (path: string) => Promise<Buffer>;

/** Typical of ARM servers, and what QEMU's firmware reports. */
const DEFAULT_MHZ = 2_000;
/** Firmware also reports zero, placeholders, and kHz. */
const isPlausible = (mhz: number): boolean => mhz >= 100 && mhz <= 10_000;

const PROCESSOR_STRUCTURE = 4;
const END_OF_TABLE = 127;
/** Offsets in a processor structure. */
const MAX_SPEED = 0x14;
const CURRENT_SPEED = 0x16;
const STATUS = 0x18;
const SOCKET_POPULATED = 0x40;

/**
 * Frequency of each logical processor, MHz. Needed because Node.js reads another source, which is empty on machines
 * without frequency scaling.
 * @param text - `/proc/cpuinfo` of x86, s390x (`cpu MHz static`), POWER (`clock`) or LoongArch (`CPU MHz`)
 */
export function parseCpuSpeeds(text: string): readonly number[] {
  return [...text.matchAll(/^(?:cpu MHz(?: static)?|clock)\s*:\s*(\d+(?:\.\d+)?)/gim)].map(([, mhz]) => Number(mhz));
}

/** The speed of one core on a machine whose kernel reports none, as most ARM and RISC-V virtual machines. */
export async function estimateSpeed(
  read: TextReader,
  readBytes: BytesReader,
): Promise<{ readonly mhz: number; readonly source: string }> {
  const nominal = Number(await unlessUnsupported(read('/sys/devices/system/cpu/cpu0/acpi_cppc/nominal_freq')));
  if (isPlausible(nominal)) return { mhz: nominal, source: 'from ACPI CPPC' };
  // Only root may read it.
  const table = await unlessUnsupported(readBytes('/sys/firmware/dmi/tables/DMI'));
  const mhz = table && smbiosSpeed(table);
  return mhz === undefined ? { mhz: DEFAULT_MHZ, source: 'a default' } : { mhz, source: 'from SMBIOS' };
}

/** The speed of the first installed processor in an SMBIOS table, MHz. */
export function smbiosSpeed(table: Buffer): number | undefined {
  for (let at = 0; at + 4 <= table.length && table[at] !== END_OF_TABLE; ) {
    const length = table.readUInt8(at + 1);
    const fields = table.subarray(at, at + length);
    if (fields[0] === PROCESSOR_STRUCTURE && ((fields[STATUS] ?? 0) & SOCKET_POPULATED) !== 0) {
      // The maximum is that of the socket, not of the processor in it.
      const mhz = [CURRENT_SPEED, MAX_SPEED].map((offset) => fields.readUInt16LE(offset)).find(isPlausible);
      if (mhz !== undefined) return mhz;
    }
    // Strings follow the fields, up to two zero bytes.
    const end = table.indexOf('\0\0', at + length);
    if (length < 4 || end < 0) break;
    at = end + 2;
  }
  return undefined;
}
