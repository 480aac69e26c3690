import { BUILD } from '@steppe/agent-core';
import { issuingCaOf, type CertificateIssuer, type IssuingCa } from '@steppe/agent-core/internal';
import { formatJoinToken, JOIN_TOKEN_BYTES, type AgentRole } from '@steppe/certificates/internal';
import type { AgentConfig } from '@steppe/config';
import { introductionEnforcement } from '@steppe/config/internal';
import { encodeTimestamp } from '@steppe/domain/internal';
import { json, type ApiRequest, type Reply } from '@steppe/http';
import type { BootstrapRecord, JoinTokens, StateReads } from '@steppe/region/internal';
import type { Clock, Logger } from '@steppe/runtime';
import { JOIN_TOKENS, NODES, type JoinToken } from '@steppe/state/internal';
import { Secret } from '@steppe/values';
import { formatDurationMs } from '@steppe/values/internal';
import { randomBytes } from 'node:crypto';
import type { HandlersOf } from '../resource.js';
import { MANAGE } from '../shared/permissions.js';
import { readHeaders } from '../shared/read-headers.js';
import { readRows } from '../shared/scheduling-reads.js';
import { WRITE_NODES, type JOIN_API } from './contract.js';
import { sourceAddress, type Enrollment } from './enrollment.js';
import { joinError } from './errors.js';
import type { JoinEndpoints } from './join-endpoints.js';
import type { JoinStatus } from './join-status.js';
import { asksForServerToken, ENROLLMENT_BODY, RENEWAL_BODY, TOKEN_BODY } from './requests.js';
import { encodeJoinToken, encodeNewJoinToken, encodeServer, encodeServerAddresses } from './schemas.js';

const NO_STORE = { 'Cache-Control': 'no-store' };

interface JoinHandlersDeps {
  readonly config: () => AgentConfig;
  readonly tokens: JoinTokens;
  readonly endpoints: JoinEndpoints;
  readonly enrollment: Enrollment;
  readonly bootstrap: Pick<BootstrapRecord, 'hasLostState'>;
  readonly status: JoinStatus;
  readonly issuer: Pick<CertificateIssuer, 'readBundle' | 'authority'>;
  readonly reads: StateReads;
  readonly clock: Clock;
  readonly logger: Logger;
}

export class JoinHandlers implements HandlersOf<typeof JOIN_API> {
  readonly #deps: JoinHandlersDeps;

  constructor(deps: JoinHandlersDeps) {
    this.#deps = deps;
  }

  async listTokens(request: ApiRequest): Promise<Reply> {
    const read = await readRows(this.#deps.reads, request, [{ table: JOIN_TOKENS }, { table: NODES }]);
    const tokens = this.#deps.tokens.list(read.value, await resolveManagedRoles(request));
    const ca = await this.#deps.issuer.authority().then(issuingCaOf, () => undefined);
    const admitted = new Map(tokens.map(({ id }): [string, string[]] => [id, []]));
    for (const { name, admission } of read.value.rows(NODES)) admitted.get(admission?.joinTokenId ?? '')?.push(name);
    return json(
      tokens.map((token) => this.#encode(token, ca, admitted.get(token.id)?.toSorted())),
      readHeaders(read),
    );
  }

  async createToken(request: ApiRequest): Promise<Reply> {
    const { config, tokens, endpoints, logger } = this.#deps;
    const permission = (await asksForServerToken(request)) ? MANAGE : WRITE_NODES;
    await permission.authorize(request);
    const asked = await TOKEN_BODY.read(request);
    const { role } = asked;
    const { address, outerAddress, pin, issuerPin: caPin } = await endpoints.find();
    if (role === 'server' && config().acl.enabled !== true) throw joinError('JOIN_TOKEN_NEEDS_ACLS');
    await this.#deps.status.ensureRegionId();
    const id = randomBytes(JOIN_TOKEN_BYTES.id).toString('hex');
    const secret = randomBytes(JOIN_TOKEN_BYTES.secret).toString('hex');
    const { index, value } = await tokens.create({ ...asked, id, caPin, secret: new Secret(secret) });
    logger.info('join token created', { join_token_id: id, role, expires: encodeTimestamp(value.expiresAtMs) });
    return json(
      encodeNewJoinToken({
        ...value,
        status: tokens.statusOf(value),
        address,
        outerAddress,
        text: formatJoinToken({ role, id, secret, pin }),
      }),
      { ...NO_STORE, 'X-Nomad-Index': `${index}` },
    );
  }

  async revokeToken(request: ApiRequest): Promise<Reply> {
    const { index, value } = await this.#deps.tokens.revoke(
      request.path['id'] ?? '',
      await resolveManagedRoles(request),
    );
    if (value === undefined) throw joinError('JOIN_TOKEN_NOT_FOUND');
    this.#deps.logger.info('join token revoked', { join_token_id: value.id, role: value.role });
    return json(this.#encode(value), { 'X-Nomad-Index': `${index}` });
  }

  async readCa(request: ApiRequest): Promise<Reply> {
    const { issuer, config, clock } = this.#deps;
    const SourceAddress = sourceAddress(tlsCaller(request));
    const CA = config().tls.caFile === '' ? '' : await issuer.readBundle();
    return json({
      CA,
      Region: config().region,
      SourceAddress,
      Time: encodeTimestamp(clock.now()),
      Version: BUILD.steppeVersion,
    });
  }

  async readStatus(request: ApiRequest): Promise<Reply> {
    const { status, enrollment, bootstrap } = this.#deps;
    const { regionId, etcdClusterId, problem, awaitsVote } = await status.read(request.path['id'] ?? '');
    const Servers = enrollment.servers().map(encodeServerAddresses);
    return json({
      AwaitsVote: awaitsVote,
      EtcdClusterID: etcdClusterId,
      ...(bootstrap.hasLostState() && { HasLostState: true }),
      Problem: problem,
      RegionID: regionId,
      Servers,
    });
  }

  async enroll(request: ApiRequest): Promise<Reply> {
    const { enrollment, endpoints, config } = this.#deps;
    const from = tlsCaller(request);
    const asked = await ENROLLMENT_BODY.read(request);
    const { certificate, ca, secrets, introduction, proof } = await enrollment.enroll(
      asked,
      from,
      request.noteEnrollment,
    );
    const { acl, region, datacenter, tls } = config();
    const reply = {
      ACLEnabled: acl.enabled === true,
      CA: ca,
      Certificate: certificate,
      Datacenter: datacenter,
      DNSNamespaces: config().dns.nodeNamespaces,
      Region: region,
      Role: asked.role,
      Servers: enrollment.servers().map(encodeServer),
      ...(introduction && { IntroductionToken: introduction.token.reveal(), NodePool: introduction.nodePool }),
      // Without this field, the `join` of 0.6.0 sets up a node whose namespaces share their images and DNS names.
      StrictNamespaces: true,
      ...(proof && { RegionProof: proof }),
      ...(introduction?.nodeClass && { NodeClass: introduction.nodeClass }),
      ...(introduction?.datacenter && {
        Datacenter: introduction.datacenter,
        FixedDatacenter: introduction.datacenter,
      }),
      ...(secrets && {
        CAKey: secrets.caKey.reveal(),
        CertificateTTL: formatDurationMs(tls.certificateTtlMs),
        GossipKeys: secrets.gossipKeys.map((key) => key.reveal()),
        IntroductionEnforcement: introductionEnforcement(config()),
        SingleServer: endpoints.isSingleServer,
        StateSecret: secrets.stateSecret.reveal(),
      }),
    };
    return json(reply, NO_STORE);
  }

  async renew(request: ApiRequest): Promise<Reply> {
    const from = tlsCaller(request);
    const { certificate, ca } = await this.#deps.enrollment.renew(await RENEWAL_BODY.read(request), from);
    return json({ CA: ca, Certificate: certificate });
  }

  #encode(token: Omit<JoinToken, 'createIndex' | 'modifyIndex'>, ca?: IssuingCa, nodes?: readonly string[]) {
    const { tokens } = this.#deps;
    const status = tokens.statusOf(token);
    const isOutdated = status === 'active' && ca !== undefined && tokens.predates(token, ca);
    return encodeJoinToken({ ...token, nodes, status: isOutdated ? 'revoked' : status });
  }
}

const resolveManagedRoles = async (request: ApiRequest): Promise<readonly AgentRole[]> =>
  (await MANAGE.allows(request)) ? ['server', 'client'] : ['client'];

/** The address of the caller. @throws TLS_REQUIRED */
function tlsCaller({ connection }: ApiRequest): string {
  if (connection?.isTls !== true) throw joinError('TLS_REQUIRED');
  return connection.remoteAddress;
}
