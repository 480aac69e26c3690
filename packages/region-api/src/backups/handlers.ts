import type { CertificateIssuer } from '@steppe/agent-core/internal';
import type { AgentConfig } from '@steppe/config';
import { introductionEnforcement } from '@steppe/config/internal';
import type { Membership } from '@steppe/gossip';
import { empty, json, type ApiRequest, type Reply } from '@steppe/http';
import type { LastBackup } from '@steppe/region/internal';
import type { StateOptions, StateStore } from '@steppe/state';
import { formatDurationMs } from '@steppe/values/internal';
import type { JoinEndpoints } from '../join/join-endpoints.js';
import type { HandlersOf } from '../resource.js';
import type { BACKUPS_API } from './contract.js';
import { backupError } from './errors.js';

interface BackupHandlersDeps {
  readonly config: () => AgentConfig;
  readonly issuer: Pick<CertificateIssuer, 'authority'>;
  readonly membership: Pick<Membership, 'localKeys'>;
  readonly endpoints: Pick<JoinEndpoints, 'isSingleServer'>;
  /** Has the secret that is in use, whatever has happened to its file. */
  readonly storage: Pick<StateOptions, 'secret'>;
  readonly state: Pick<StateStore, 'catchUp'>;
  readonly lastBackup: LastBackup;
}

export class BackupHandlers implements HandlersOf<typeof BACKUPS_API> {
  readonly #deps: BackupHandlersDeps;

  constructor(deps: BackupHandlersDeps) {
    this.#deps = deps;
  }

  async exportKeys(request: ApiRequest): Promise<Reply> {
    const { config, issuer, membership, endpoints, storage, state } = this.#deps;
    const { acl, dns, tls, region, datacenter } = config();
    if (acl.enabled !== true) throw backupError('BACKUP_KEYS_REFUSED', 'acl.enabled');
    if (!tls.http) throw backupError('BACKUP_KEYS_REFUSED', 'tls.http');
    if (tls.caKeyFile === '') throw backupError('BACKUP_KEYS_REFUSED', 'tls.ca_key_file');
    // A server that lags behind would accept a deleted token.
    await state.catchUp();
    await request.authorize('Mgmt');
    const { certificate, key } = await issuer.authority();
    return json({
      CA: certificate,
      CAKey: key,
      CertificateTTL: formatDurationMs(tls.certificateTtlMs),
      DNSNamespaces: dns.nodeNamespaces,
      Datacenter: datacenter,
      GossipKeys: membership.localKeys().map((each) => each.reveal()),
      IntroductionEnforcement: introductionEnforcement(config()),
      Region: region,
      SingleServer: endpoints.isSingleServer,
      StateSecret: storage.secret?.reveal() ?? '',
    });
  }

  async record({ parameters }: ApiRequest<{ readonly createdMs: number | undefined }>): Promise<Reply> {
    return empty(200, { 'X-Nomad-Index': `${await this.#deps.lastBackup.record(parameters.createdMs)}` });
  }
}
