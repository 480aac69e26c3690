interface Traffic {
  readonly Requests: number;
  readonly Seconds: number;
  readonly Failures: number;
  readonly MedianMs: number | null;
  readonly P95Ms: number | null;
  readonly IsComplete: boolean;
}

const rounded = (value: number): number => (value < 10 ? Number(value.toPrecision(2)) : Math.round(value));

/** The recent requests of an app, as `app status` and the console show them. */
export function describeTraffic({ Requests, Seconds, Failures, MedianMs, P95Ms, IsComplete }: Traffic): string {
  const period = `in the last ${Seconds < 120 ? `${Seconds} s` : `${Math.round(Seconds / 60)} min`}`;
  return [
    Requests === 0 ? `none ${period}` : `${Requests} ${period} (${rounded(Requests / Seconds)}/s), ${Failures} failed`,
    MedianMs === null ? '' : `, median ${MedianMs} ms, 95% within ${P95Ms} ms`,
    IsComplete ? '' : '; the ingress may have missed some',
  ].join('');
}

/** Says in one sentence how many requests of an app have failed. */
export const describeFailures = ({
  Failures,
  Requests,
  Seconds,
}: Pick<Traffic, 'Failures' | 'Requests' | 'Seconds'>): string =>
  `Its visitors get errors: ${Failures} of ${Requests} requests in the last ${Seconds} s have failed with a status from 500`;
