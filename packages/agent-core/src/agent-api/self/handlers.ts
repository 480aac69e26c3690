import { encodeTimestamp } from '@steppe/domain/internal';
import { empty, json, type AgentName, type ApiRequest, type Reply } from '@steppe/http';
import { errorMessage } from '@steppe/values';
import type { CertificateRenewal } from '../../certificates/certificate-renewal.js';
import { readHostData } from '../../host/host-data.js';
import type { AgentHost } from '../../lifecycle/agent-host.js';
import type { Reloader } from '../../reload/reloader.js';
import { agentError } from '../../routes/errors.js';
import { hasTarget } from '../../routes/target-query.js';
import type { HandlersOf } from '../resource.js';
import type { SELF_API } from './contract.js';
import type { SelfDescription } from './self-description.js';

interface SelfHandlersDeps {
  readonly description: SelfDescription;
  readonly host: AgentHost;
  readonly reloader: Reloader;
  readonly renewal: CertificateRenewal;
}

export class SelfHandlers implements HandlersOf<typeof SELF_API> {
  readonly #deps: SelfHandlersDeps;

  constructor(deps: SelfHandlersDeps) {
    this.#deps = deps;
  }

  self(): Reply {
    return json(this.#deps.description.snapshot());
  }

  async host({ parameters, agentId }: ApiRequest<AgentName>): Promise<Reply> {
    const data = await readHostData({ environment: this.#deps.host.environment });
    // Nomad: without a target, the reply consists of the host data only, which scripts rely on.
    return json(hasTarget(parameters) ? { AgentID: agentId, HostData: data } : data);
  }

  async reload(): Promise<Reply> {
    try {
      await this.#deps.reloader.reload({ rejectsInvalid: true });
    } catch (error) {
      throw agentError('RELOAD_FAILED', errorMessage(error));
    }
    return empty();
  }

  async renewCertificate(): Promise<Reply> {
    const { renewal } = this.#deps;
    if (!renewal.isEnabled) throw agentError('RENEWAL_DISABLED');
    const expiresAtMs = await renewal.renew().catch((error: unknown) => {
      throw agentError('RENEWAL_FAILED', errorMessage(error));
    });
    return json({ ExpirationTime: encodeTimestamp(expiresAtMs) });
  }
}
