/** The fields of an event that a filter reads. */
interface EventKeys {
  readonly Topic: string;
  readonly Key: string;
  readonly Namespace: string;
  readonly FilterKeys: readonly string[] | null;
}

/** Topics of objects in a namespace, including those that only Nomad has. */
const NAMESPACED: ReadonlySet<string> = new Set(['Job', 'Evaluation', 'Allocation', 'Deployment', 'Service']);

/** Selects events by topic and key. */
export class EventFilter {
  readonly #keys: ReadonlyMap<string, ReadonlySet<string>>;

  /**
   * @param topics - `Topic` or `Topic:key`; `*` matches any; an empty list matches everything
   * @throws RangeError for any other text
   */
  constructor(topics: readonly string[]) {
    const keys = new Map<string, Set<string>>();
    for (const text of topics.length === 0 ? ['*'] : topics) {
      const [, topic = '', key = '*'] = /^([^:]+)(?::([^:].*))?$/s.exec(text) ?? [];
      if (topic === '') throw new RangeError(`Invalid key value pair for topic, topic: ${text}`);
      keys.set(topic, (keys.get(topic) ?? new Set()).add(key));
    }
    this.#keys = keys;
  }

  /** Whether a namespaced topic is selected. */
  get hasNamespaced(): boolean {
    return [...this.#keys.keys()].some((topic) => NAMESPACED.has(topic));
  }

  get hasNodes(): boolean {
    return this.#keys.has('Node');
  }

  /** Whether a topic is selected that is neither namespaced nor `Node` or `Variable`. */
  get hasOthers(): boolean {
    return [...this.#keys.keys()].some((topic) => !NAMESPACED.has(topic) && topic !== 'Node' && topic !== 'Variable');
  }

  /** @param namespace - `*` for all; events without a namespace always match */
  matches({ Topic, Key, Namespace, FilterKeys }: EventKeys, namespace: string): boolean {
    if (Namespace !== '' && namespace !== '*' && Namespace !== namespace) return false;
    return selects(this.#keys.get(Topic), Key, FilterKeys) || selects(this.#keys.get('*'), Key, FilterKeys);
  }
}

const selects = (keys: ReadonlySet<string> | undefined, key: string, filterKeys: readonly string[] | null): boolean =>
  keys !== undefined && (keys.has('*') || keys.has(key) || filterKeys?.some((each) => keys.has(each)) === true);
