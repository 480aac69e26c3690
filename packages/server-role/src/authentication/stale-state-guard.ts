import type { ResolvedCaller, TokenResolver } from '@steppe/acl';
import { FreshTokenResolver } from '@steppe/region/internal';
import type { Leadership, StateEngine, StateStore } from '@steppe/state';
import { SteppeError, type Secret } from '@steppe/values';

interface StaleStateGuardDeps {
  readonly resolver: TokenResolver;
  readonly state: StateStore;
  readonly engine: Pick<StateEngine, 'trouble'>;
  readonly leadership: Leadership;
}

/** A follower confirms its state every second. */
const STALE_MS = 3_000;

/**
 * Makes a server that was paused or cut off catch up before it accepts a token, which may have been revoked meanwhile.
 * Only while no server that it reaches has a quorum does it use its own copy, as stale reads and the recovery require.
 */
export class StaleStateGuard extends FreshTokenResolver {
  readonly #deps: StaleStateGuardDeps;
  #catchingUp: Promise<boolean> | undefined;
  /** Whether the last attempt has failed, and there has been no leader since. */
  #hasFailed = false;

  constructor(deps: StaleStateGuardDeps) {
    super(deps);
    this.#deps = deps;
    deps.leadership.onDidChange(() => {
      // An early attempt spares the first caller in an outage the wait.
      if (deps.leadership.leader() === undefined) void this.#catchUp();
      else this.#hasFailed = false;
    });
  }

  override resolve(secret: Secret | undefined): ResolvedCaller | Promise<ResolvedCaller> {
    const { state } = this.#deps;
    // Health probes have no token, and must not wait.
    const isStale = secret !== undefined && state.isLoaded && state.ageMs > STALE_MS;
    if (!isStale || this.#isOutage) return super.resolve(secret);
    return this.#catchUp().then((isCurrent) => {
      if (isCurrent || this.#isOutage) return super.resolve(secret);
      throw new SteppeError(
        { code: 'NO_LEADER' },
        'No cluster leader is available here, because this server has fallen behind the others',
      );
    });
  }

  get #isOutage(): boolean {
    const { engine, leadership } = this.#deps;
    return this.#hasFailed && leadership.leader() === undefined && engine.trouble?.code !== 'ETCD_MEMBER_FAILING';
  }

  #catchUp(): Promise<boolean> {
    const end = (isCurrent: boolean): boolean => {
      this.#catchingUp = undefined;
      this.#hasFailed = !isCurrent && this.#deps.leadership.leader() === undefined;
      return isCurrent;
    };
    this.#catchingUp ??= this.#deps.state.catchUp().then(
      () => end(true),
      () => end(false),
    );
    return this.#catchingUp;
  }
}
