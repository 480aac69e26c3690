import { eachInSteps, type Steps } from '@steppe/runtime/internal';
import { msToNanoseconds } from '@steppe/values';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import {
  emptyTableToken,
  Function as PprofFunction,
  Label,
  Line,
  Location,
  Mapping,
  Profile,
  Sample,
  StringTable,
  ValueType,
  type ProfileInput,
} from 'pprof-format';
import { FrameTable, addressOf } from './frame-table.js';
import { runInSlices } from './run-in-slices.js';
import type { Frame, StackProfile, StackSample, ValueType as ValueTypeName } from './stack-profile.js';

const gzipAsync = promisify(gzip);

/** Name of the only mapping, which viewers show as the program name. */
const PROGRAM = 'steppe';
/** The entries of a list that one step encodes. */
const STEP_ENTRIES = 16;

/** Encodes a profile as a gzipped profile.proto for `go tool pprof`. */
export async function encodePprof(profile: StackProfile): Promise<Uint8Array> {
  return gzipAsync(await runInSlices(new PprofEncoder().encode(profile)));
}

class PprofEncoder {
  readonly #strings = new StringTable();
  readonly #frames = new FrameTable();
  readonly #locations: Location[] = [];
  readonly #functionIds = new Map<string, number>();
  readonly #functions: PprofFunction[] = [];
  readonly #namesakes = new Map<string, { readonly entry: PprofFunction; readonly file: string }[]>();

  /** Readers of Protocol Buffers merge concatenated messages, so the long lists are encoded in pieces. */
  *encode(profile: StackProfile): Steps<Uint8Array> {
    const samples = yield* pieces(profile.samples, (some) => ({ sample: some.map((each) => this.#sample(each)) }));
    yield* this.#qualifyNamesakes();
    const locations = yield* pieces(this.#locations, (location) => ({ location }));
    const functions = yield* pieces(this.#functions, (some) => ({ function: some }));
    return Buffer.concat([this.#head(profile), samples, locations, functions]);
  }

  #head(profile: StackProfile): Uint8Array {
    const { defaultSampleType } = profile;
    return new Profile({
      sampleType: profile.sampleTypes.map((type) => this.#valueType(type)),
      mapping: [
        new Mapping({
          id: 1,
          filename: this.#strings.dedup(PROGRAM),
          // Tells readers that the profile is already symbolized.
          hasFunctions: true,
          hasFilenames: true,
          hasLineNumbers: true,
        }),
      ],
      timeNanos: msToNanoseconds(profile.timeMs),
      durationNanos: msToNanoseconds(profile.durationMs),
      periodType: this.#valueType(profile.periodType),
      period: profile.period,
      comment: profile.comments.map((comment) => this.#strings.dedup(comment)),
      ...(defaultSampleType === undefined ? {} : { defaultSampleType: this.#strings.dedup(defaultSampleType) }),
      stringTable: this.#strings,
    }).encode();
  }

  #valueType({ type, unit }: ValueTypeName): ValueType {
    return new ValueType({ type: this.#strings.dedup(type), unit: this.#strings.dedup(unit) });
  }

  #sample({ stack, values, labels = {} }: StackSample): Sample {
    return new Sample({
      locationId: stack.map((frame) => this.#ensureLocationId(frame)),
      value: [...values],
      label: Object.entries(labels).map(
        ([key, value]) => new Label({ key: this.#strings.dedup(key), str: this.#strings.dedup(value) }),
      ),
    });
  }

  #ensureLocationId(frame: Frame): number {
    const id = this.#frames.intern(frame);
    if (id > this.#locations.length) {
      const line = new Line({ functionId: this.#ensureFunctionId(frame), line: frame.line });
      this.#locations.push(new Location({ id, mappingId: 1, address: addressOf(id), line: [line] }));
    }
    return id;
  }

  #ensureFunctionId({ functionName, file }: Frame): number {
    const key = `${functionName}\0${file}`;
    const known = this.#functionIds.get(key);
    if (known !== undefined) return known;
    const id = this.#functions.length + 1;
    const name = this.#strings.dedup(functionName);
    this.#functionIds.set(key, id);
    // `go tool pprof` takes a name that equals its system name for C++, and cuts out what stands in brackets.
    const systemName = /[<>[\]]|::/.test(functionName) ? 0 : name;
    const entry = new PprofFunction({ id, name, systemName, filename: this.#strings.dedup(file) });
    this.#functions.push(entry);
    const namesakes = this.#namesakes.get(functionName) ?? [];
    namesakes.push({ entry, file });
    this.#namesakes.set(functionName, namesakes);
    return id;
  }

  /** `go tool pprof` has one row for each name, so functions of the same name get their files appended. */
  #qualifyNamesakes(): Steps<void> {
    return eachInSteps(this.#namesakes, ([functionName, namesakes]) => {
      if (namesakes.length === 1) return;
      for (const { entry, file } of namesakes) {
        if (file !== '') entry.name = this.#strings.dedup(`${functionName} ${file}`);
      }
    });
  }
}

function* pieces<T>(entries: readonly T[], fieldOf: (some: T[]) => ProfileInput): Steps<Uint8Array> {
  const encoded: Uint8Array[] = [];
  for (let from = 0; from < entries.length; from += STEP_ENTRIES) {
    const field = fieldOf(entries.slice(from, from + STEP_ENTRIES));
    encoded.push(new Profile({ ...field, stringTable: new StringTable(emptyTableToken) }).encode());
    yield;
  }
  return Buffer.concat(encoded);
}
