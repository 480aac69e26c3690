import { text, type Infer } from '@steppe/domain/schema/internal';
import { defineRpcMethod } from '@steppe/rpc';
import * as v from 'valibot';
import { nodeRequest } from './node-request.js';

const MAX_REQUEST_LENGTH = 8_192;

const RENEWAL_REQUEST = nodeRequest({
  /** A certificate request in PEM. */
  request: text(MAX_REQUEST_LENGTH),
});
export interface RenewalRequest extends Infer<typeof RENEWAL_REQUEST> {}

/** A new certificate, and the CAs that its issuer trusts; in PEM. */
export interface IssuedCertificate {
  readonly certificate: string;
  readonly ca: string;
}

/** Where machines can join: the advertised HTTP address of a server, and the pin of the CA of its certificate. */
export type JoinEndpoint =
  | {
      readonly address: string;
      /** The address for hosts outside the server's network, if it differs from `address`. */
      readonly outerAddress?: string;
      readonly pin: string;
      /** The pin of the CA with which the server issues certificates. */
      readonly issuerPin: string;
    }
  | { readonly problem: string };

/** Issues a certificate for a registered node. */
export const NodeRenewCertificate = defineRpcMethod<RenewalRequest, IssuedCertificate>('Node.RenewCertificate', {
  callers: ['client'],
  schema: RENEWAL_REQUEST,
});

/** Asks a server whether machines can join through it. */
export const StatusJoinEndpoint = defineRpcMethod<null, JoinEndpoint>('Status.JoinEndpoint', {
  callers: ['server'],
  schema: v.null(),
});
