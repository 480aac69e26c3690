import type { ApiRequest, Reply } from '@steppe/http';
import type { Profiler, ProfileResult } from '@steppe/profiling';
import { profileReply } from '../../routes/profile-reply.js';
import type { HandlersOf } from '../resource.js';
import type { PROFILES_API } from './contract.js';
import type { ProfileRequest } from './profile-request.js';
import { snapshotReply, type SnapshotReplyDeps } from './snapshot-reply.js';

interface ProfileHandlersDeps extends SnapshotReplyDeps {
  readonly profiler: Profiler;
}

export class ProfileHandlers implements HandlersOf<typeof PROFILES_API> {
  readonly #deps: ProfileHandlersDeps;

  constructor(deps: ProfileHandlersDeps) {
    this.#deps = deps;
  }

  async profile({ parameters, signal }: ApiRequest<ProfileRequest>): Promise<Reply> {
    return profileReply(await this.#capture(parameters, signal));
  }

  heapSnapshot({ signal }: ApiRequest): Promise<Reply> {
    return snapshotReply(this.#deps, signal);
  }

  async #capture(request: ProfileRequest, signal: AbortSignal): Promise<ProfileResult> {
    const { profiler } = this.#deps;
    const { name, seconds, debug, gc, format, sinceMs, durationMs = 0 } = request;
    switch (name) {
      case 'cmdline':
        return profiler.cmdline();
      case 'profile':
        return sinceMs === undefined ? profiler.profile({ seconds, format, signal }) : profiler.past(sinceMs, format);
      case 'trace':
        return profiler.trace({ seconds, signal });
      default:
        return profiler.lookup(name, { debug, gc, format, deltaSeconds: Math.ceil(durationMs / 1_000), signal });
    }
  }
}
