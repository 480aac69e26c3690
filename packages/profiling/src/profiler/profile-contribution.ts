import type { StackProfile } from '../stack/stack-profile.js';

export interface ProfileRequest {
  /** 0 requests the binary format; 1 and 2 request text formats; the profile defines other values. */
  readonly debug: number;
  /** Above 0, garbage is collected first. */
  readonly gc: number;
  readonly signal: AbortSignal;
}

/** Contribution point: a named profile. The key is `name`. Called once per request; requests may overlap. */
export interface ProfileContribution {
  /** Last segment of the path, such as `heap`. */
  readonly name: string;
  /**
   * Takes the profile. Returns its samples, which are then encoded in the requested format, or the text format selected by
   * `debug`. Errors only affect this request.
   */
  collect(request: ProfileRequest): Promise<StackProfile | string>;
  /** Takes the profile of a period. Without it, that is the difference between two results of `collect`. */
  readonly capture?: ((durationMs: number, request: ProfileRequest) => Promise<StackProfile | string>) | undefined;
}
