import { defineRpcMethod } from '@steppe/rpc';
import * as v from 'valibot';
import type { NodeProof } from './drain-methods.js';
import { nodeId } from './node-schema.js';
import { fields, name, request, text } from './schema-parts.js';

const MAX_REQUEST_LENGTH = 8_192;

export interface RenewalRequest extends NodeProof {
  /** A certificate request in PEM. */
  readonly request: string;
}

/** A new certificate, and the CAs that its issuer trusts; in PEM. */
export interface IssuedCertificate {
  readonly certificate: string;
  readonly ca: string;
}

/** Where machines can join: the advertised HTTP address of a server, and the pin of the CA of its certificate. */
export type JoinEndpoint = { readonly address: string; readonly pin: string } | { readonly problem: string };

/** Issues a certificate for a registered node. */
export const NodeRenewCertificate = defineRpcMethod<RenewalRequest, IssuedCertificate>('Node.RenewCertificate', {
  callers: ['client'],
  schema: request(fields<RenewalRequest>({ nodeId, secretId: name, request: text(MAX_REQUEST_LENGTH) })),
});

/** Asks a server whether machines can join through it. */
export const StatusJoinEndpoint = defineRpcMethod<null, JoinEndpoint>('Status.JoinEndpoint', {
  callers: ['server'],
  schema: v.null(),
});
