import type { AnyWireField, AnyWireSchema } from '@steppe/domain';
import { decimal, errorMessage, list, object, optional, text, textMap, wireSchema } from '@steppe/domain';
import { decodeStored } from '@steppe/domain/internal';
import type { Logger } from '@steppe/runtime';
import { replaceFile } from '@steppe/runtime/internal';
import { readRecordFile } from '../host/record-file.js';
import type { Fingerprint } from './fingerprinter.js';

/** By the name of the fingerprinter. */
type Fingerprints = ReadonlyMap<string, Fingerprint>;

/** Keeps the last results across restarts. Never rejects, because a node also works without them. */
export interface FingerprintStore {
  load(): Promise<Fingerprints>;
  save(fingerprints: Fingerprints): Promise<void>;
}

const FORMAT = 1;

export class FileFingerprintStore implements FingerprintStore {
  readonly #file: string;
  readonly #logger: Logger;

  constructor(file: string, { logger }: { readonly logger: Logger }) {
    this.#file = file;
    this.#logger = logger;
  }

  async load(): Promise<Fingerprints> {
    try {
      const stored = await readRecordFile(this.#file);
      const { format, fingerprints } = Object(stored) as Readonly<Record<string, unknown>>;
      if (format !== FORMAT) throw new Error(`unknown format ${JSON.stringify(format)}`);
      const schema = fingerprintSchema();
      return new Map(
        Object.entries(Object(fingerprints) as object).map(([name, value]) => [
          name,
          decodeStored<Fingerprint>(schema, value, { name }),
        ]),
      );
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') this.#warn('failed to read stored fingerprints', error);
      return new Map();
    }
  }

  async save(found: Fingerprints): Promise<void> {
    const entries = [...found].map(([name, { attributes, resources }]) => [name, { attributes, resources }] as const);
    try {
      const content = JSON.stringify({ format: FORMAT, fingerprints: Object.fromEntries(entries) });
      await replaceFile(this.#file, content, { flush: 'file' });
    } catch (error) {
      this.#warn('failed to store fingerprints', error);
    }
  }

  #warn(message: string, error: unknown): void {
    this.#logger.warn(message, { file: this.#file, error: errorMessage(error) });
  }
}

/** Built on demand, because the file is only read when a fingerprinter fails. */
function fingerprintSchema(): AnyWireSchema {
  const texts = (...keys: readonly string[]) => Object.fromEntries(keys.map((key) => [key, text('')]));
  const amount = optional(decimal(''));
  const cores: AnyWireField = { ...amount, type: { kind: 'list', of: { kind: 'decimal' } } };
  const addresses = list('', wireSchema(texts('family', 'alias', 'address', 'reservedPorts')));
  const device = wireSchema({ ...texts('mode', 'device', 'macAddress'), speedMbits: decimal(''), addresses });
  const resources = wireSchema({
    cpuShares: amount,
    totalCores: amount,
    coreMhz: amount,
    reservableCores: cores,
    disabledCores: cores,
    memoryMb: amount,
    diskMb: amount,
    networks: list('', wireSchema({ ...texts('device', 'ip', 'cidr'), mbits: decimal('') })),
    interfaces: list('', device),
  });
  return wireSchema({ attributes: textMap(''), resources: object('', resources) });
}
