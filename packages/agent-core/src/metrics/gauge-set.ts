import type { GaugeReading, MetricLabels, MetricsRegistryOptions } from '@steppe/runtime';
import { encodeJson } from '@steppe/values';

/** Labels that several gauges share. */
export interface LabelSet {
  /** Counts from 0 within a collection, so that encoders can cache by position. */
  readonly id: number;
  readonly labels: MetricLabels;
  readonly json: string;
}

/** The gauges with one name, in two parallel arrays: with 350,000 series, a map or an object for each is much slower. */
export class GaugeFamily {
  /** Ordered by `id`. */
  readonly labelSets: LabelSet[] = [];
  readonly values: number[] = [];

  set(labelSet: LabelSet, value: number): void {
    const at = this.#positionOf(labelSet.id);
    if (at === this.values.length) {
      this.labelSets.push(labelSet);
      this.values.push(value);
    } else if (this.labelSets[at] === labelSet) {
      this.values[at] = value;
    } else {
      this.labelSets.splice(at, 0, labelSet);
      this.values.splice(at, 0, value);
    }
  }

  #positionOf(id: number): number {
    let [low, high] = [0, this.labelSets.length];
    // Nearly always, the labels are the newest.
    if ((this.labelSets.at(-1)?.id ?? -1) < id) return high;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.labelSets[middle] as LabelSet).id < id) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

type GaugeSetOptions = Pick<MetricsRegistryOptions, 'prefix' | 'labels' | 'keeps'>;

/** The gauges of one collection, grouped by name as they are set, so that there are only names to sort. */
export class GaugeSet {
  readonly #options: GaugeSetOptions;
  readonly #families = new Map<string, GaugeFamily>();
  /** `undefined` for gauges that are filtered out. */
  readonly #byShortName = new Map<string, GaugeFamily | undefined>();
  /** By their JSON. */
  readonly #labelSets = new Map<string, LabelSet>();
  /** Sources usually set several gauges in a row with the same labels. */
  #last: { readonly own: MetricLabels | undefined; readonly labelSet: LabelSet } | undefined;

  constructor(options: GaugeSetOptions) {
    this.#options = options;
  }

  /** By full name. */
  get families(): ReadonlyMap<string, GaugeFamily> {
    return this.#families;
  }

  /** Names, labels and filters the gauge as a registry would. */
  set(name: string, value: number, labels?: MetricLabels): void {
    if (this.#last === undefined || this.#last.own !== labels) {
      this.#last = { own: labels, labelSet: this.#ensureLabelSet(Object.assign({}, this.#options.labels, labels)) };
    }
    if (!this.#byShortName.has(name)) this.#addName(name);
    this.#byShortName.get(name)?.set(this.#last.labelSet, value);
  }

  /** Adds a gauge that already has its full name and all labels. */
  add({ name, labels, value }: GaugeReading): void {
    this.#ensureFamily(name).set(this.#ensureLabelSet(labels), value);
  }

  #addName(name: string): void {
    const { prefix = '', keeps = () => true } = this.#options;
    const full = prefix === '' ? name : `${prefix}.${name}`;
    this.#byShortName.set(name, keeps(full) ? this.#ensureFamily(full) : undefined);
  }

  #ensureFamily(name: string): GaugeFamily {
    let family = this.#families.get(name);
    if (family === undefined) this.#families.set(name, (family = new GaugeFamily()));
    return family;
  }

  #ensureLabelSet(labels: MetricLabels): LabelSet {
    const json = encodeJson(labels);
    let labelSet = this.#labelSets.get(json);
    if (labelSet === undefined) this.#labelSets.set(json, (labelSet = { id: this.#labelSets.size, labels, json }));
    return labelSet;
  }
}
