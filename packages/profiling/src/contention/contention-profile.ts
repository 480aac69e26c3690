import type { Clock } from '@steppe/runtime';
import type { ProfileContribution, ProfileRequest } from '../profiler/profile-contribution.js';
import type { StackProfile, StackSample } from '../stack/stack-profile.js';
import { textRecords } from '../stack/text-records.js';

const TEXT_HEADS = {
  block: '--- contention:\ncycles/second=1000000000\n',
  mutex: '--- mutex:\ncycles/second=1000000000\nsampling period=0\n',
} as const;

const EMPTY = 'not recorded: JavaScript threads have no locks; waits in Atomics.wait are in the profile block';

/** Stacks that threads waited in, with the values `[count, nanoseconds]`. */
export interface Contentions {
  /** A comment for readers of the profile. */
  readonly comment: string;
  samples(): Promise<readonly StackSample[]>;
}

export interface ContentionProfileDeps {
  readonly clock: Clock;
  /** Default: always empty. Nomad never samples contentions either. */
  readonly contentions?: Contentions;
}

/** The profiles `block` and `mutex`, which are valid even if they are empty. */
export class ContentionProfile implements ProfileContribution {
  readonly name: 'block' | 'mutex';
  readonly #deps: ContentionProfileDeps;

  constructor(name: 'block' | 'mutex', deps: ContentionProfileDeps) {
    this.name = name;
    this.#deps = deps;
  }

  async collect({ debug }: ProfileRequest): Promise<StackProfile | string> {
    const { clock, contentions } = this.#deps;
    const samples = (await contentions?.samples()) ?? [];
    const comment = contentions?.comment ?? EMPTY;
    if (debug > 0) {
      return `${TEXT_HEADS[this.name]}# ${comment}\n${textRecords(samples, ({ values: [times, ns] }) => `${ns} ${times}`)}`;
    }
    return {
      sampleTypes: [
        { type: 'contentions', unit: 'count' },
        { type: 'delay', unit: 'nanoseconds' },
      ],
      periodType: { type: 'contentions', unit: 'count' },
      period: 1,
      timeMs: clock.now(),
      durationMs: 0,
      comments: [comment],
      samples,
    };
  }
}
