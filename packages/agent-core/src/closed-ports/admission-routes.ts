import { refuseMembership, type MembershipProof } from '@steppe/certificates/internal';
import { tryDecodeJson } from '@steppe/domain/decoding/internal';
import { ADMISSION_PATH, described, EVICTION_REFUSAL } from '@steppe/domain/internal';
import { apiError, defineRoute, json, type HttpRouteContribution } from '@steppe/http';
import { decodedBody } from '@steppe/http/internal';
import { FLAG, named, objectOf, TEXT } from '@steppe/http/schema';
import type { Clock } from '@steppe/runtime';
import * as v from 'valibot';
import { agentError } from '../routes/errors.js';
import type { RpcCertificates } from '../rpc/rpc-certificates.js';
import type { ClosedPorts } from './closed-ports.js';

interface AdmissionRoutesDeps {
  readonly region: string;
  readonly ports: Pick<ClosedPorts, 'isEnabled' | 'admit'>;
  readonly certificates: Pick<RpcCertificates, 'current'>;
  /** Checks a certificate against this server's own copy of the state, which needs no quorum. */
  readonly isRevoked: ((certificate: string) => boolean) | undefined;
  readonly clock: Clock;
}

const REQUEST = named(
  'AdmissionRequest',
  objectOf({
    Certificate: described(TEXT, "The agent's certificate and its intermediate CAs, in PEM."),
    Signature: described(TEXT, 'Of the text `steppe membership proof`, with the key of the certificate, in Base64.'),
  }),
);
const REPLY = named(
  'Admission',
  objectOf({ ClosesPorts: described(FLAG, 'If false, nothing was checked or changed.') }),
);
const PROOF = v.object({ Certificate: v.string(), Signature: v.string() });

function decodeProof(body: Buffer): MembershipProof {
  const proof = tryDecodeJson(PROOF, body.toString());
  if (proof === undefined) throw apiError('BODY_INVALID', 'Certificate and Signature are required');
  return proof;
}

/** The body is limited to a small size, because anybody can send it. */
const BODY = decodedBody(REQUEST, decodeProof, { limits: { maxBytes: 32_768 } });

/** The route at which a machine proves that it belongs to the region, after a server's closed ports have refused it. */
export class AdmissionRoutes implements HttpRouteContribution {
  readonly routes;

  constructor({ region, ports, certificates, isRevoked, clock }: AdmissionRoutesDeps) {
    this.routes = [
      defineRoute({
        path: ADMISSION_PATH,
        methods: ['PUT', 'POST'],
        summary: "Admit the caller's address to the closed ports of this server for ten minutes.",
        role: { needs: 'server', otherwise: 'SERVER_ONLY' },
        // The route needs no token, because the credential is in the body.
        acl: undefined,
        body: BODY,
        describes: { reply: REPLY },
        handle: async (request) => {
          const proof = await BODY.read(request);
          if (!ports.isEnabled) return json({ ClosesPorts: false });
          const { connection } = request;
          if (connection === undefined) throw agentError('ADMISSION_REFUSED', 'its request was forwarded');
          const verifier = { ca: String(certificates.current?.ca), region, nowMs: clock.now() };
          const refusal = refuseMembership(proof, verifier) ?? (isRevoked?.(proof.Certificate) && EVICTION_REFUSAL);
          if (refusal) throw agentError('ADMISSION_REFUSED', refusal);
          await ports.admit(connection.remoteAddress);
          return json({ ClosesPorts: true });
        },
      }),
    ];
  }
}
