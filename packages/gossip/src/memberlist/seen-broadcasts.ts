/** Number of serials tracked, a power of two. The older half is forgotten when a serial beyond the range arrives. */
const SPAN = 65_536;
const BITS = 32;

/**
 * Remembers the serials of broadcasts that would change nothing if they arrived again. During a storm, that is nearly
 * all of them, and checking the serial avoids looking up the node. Covers only the most recently decoded broadcasts, in
 * 8 KiB.
 */
export class SeenBroadcasts {
  #from = 0;
  /** One bit for each serial, starting at `#from`. */
  #bits: Uint32Array | undefined;

  has(serial: number | undefined): boolean {
    if (serial === undefined || this.#bits === undefined) return false;
    const at = serial - this.#from;
    if (at < 0 || at >= SPAN) return false;
    return (((this.#bits[at >>> 5] as number) >>> (at & (BITS - 1))) & 1) === 1;
  }

  /** Ignores a broadcast that has no serial or is older than the tracked range. */
  add(serial: number | undefined): void {
    if (serial === undefined || serial < this.#from) return;
    this.#bits ??= new Uint32Array(SPAN / BITS);
    while (serial - this.#from >= SPAN) this.#forgetHalf(serial);
    const at = serial - this.#from;
    this.#bits[at >>> 5] = (this.#bits[at >>> 5] as number) | (1 << (at & (BITS - 1)));
  }

  clear(): void {
    this.#bits?.fill(0);
  }

  /** Forgets the older half, or everything if that does not free enough space. */
  #forgetHalf(serial: number): void {
    const bits = this.#bits as Uint32Array;
    const half = bits.length / 2;
    if (serial - this.#from < SPAN + SPAN / 2) {
      bits.copyWithin(0, half);
      bits.fill(0, half);
      this.#from += SPAN / 2;
    } else {
      bits.fill(0);
      this.#from = serial - (serial % BITS);
    }
  }
}
