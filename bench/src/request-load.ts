// Loads servers with GET requests, and measures what these cost.
import autocannon, { type Request } from 'autocannon';
import { cpuUs } from './cpu-time.js';
import { median } from './statistics.js';

const ROUNDS = 3;

export interface Load {
  /** The path of the nth request. */
  readonly pathOf: (n: number) => string;
  readonly seconds: number;
  readonly connections: number;
}

export interface Target {
  readonly url: string;
  readonly pid: number;
  readonly headers?: Readonly<Record<string, string>>;
}

export interface Sample {
  /** CPU time of the server per request, microseconds. */
  readonly us: number;
  readonly rate: number;
  readonly p99: number;
}

export async function measure(
  { url, pid, headers = {} }: Target,
  { pathOf, seconds, connections }: Load,
): Promise<Sample> {
  let n = 0;
  const setupRequest = (request: Request): Request => ({ ...request, path: pathOf((n += 1)) });
  const before = cpuUs(pid);
  const { requests, latency, errors, non2xx, duration } = await autocannon({
    url,
    headers,
    connections,
    duration: seconds,
    // A run ends only with a sample.
    sampleInt: 100,
    requests: [{ method: 'GET', setupRequest }],
  });
  const path = pathOf(0);
  if (errors > 0 || non2xx > 0) throw new Error(`${path}: ${errors} errors, ${non2xx} unsuccessful replies`);
  return { us: (cpuUs(pid) - before) / requests.total, rate: requests.total / duration, p99: latency.p99 };
}

/** Measures two servers in turns, so that other load on the machine affects them equally. */
export async function compare(load: Load, ...targets: readonly Target[]): Promise<readonly Sample[]> {
  const samples = targets.map((): Sample[] => []);
  for (let round = 0; round <= ROUNDS; round += 1) {
    for (const [n, target] of targets.entries()) {
      const sample = await measure(target, load);
      // The first round only warms up.
      if (round > 0) samples[n]?.push(sample);
    }
  }
  const middle = (each: readonly Sample[], value: keyof Sample): number => median(each.map((one) => one[value]));
  return samples.map((each) => ({ us: middle(each, 'us'), rate: middle(each, 'rate'), p99: middle(each, 'p99') }));
}
