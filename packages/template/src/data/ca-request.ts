/** A query of the certificate authority of Consul's service mesh. */
export interface CaRequest {
  readonly kind: 'ca';
  /** The service that needs a certificate; empty for the root certificates. */
  readonly service: string;
}
