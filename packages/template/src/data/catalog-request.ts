/** The parameters after `?` in a query: `ns`, `partition`, `peer` and `sameness-group`. */
export type ConsulParameters = Readonly<Record<string, string>>;

/** A query of Consul's catalog. An empty datacenter is that of the node's Consul agent. */
export type CatalogRequest = { readonly kind: 'catalog' } & (
  | { readonly query: 'datacenters'; readonly onlyReachable: boolean }
  | {
      readonly query: 'nodes';
      readonly datacenter: string;
      readonly near: string;
      readonly parameters?: ConsulParameters;
    }
  | {
      readonly query: 'node';
      readonly name: string;
      readonly datacenter: string;
      readonly parameters?: ConsulParameters;
    }
  /** The node name of the Consul agent. */
  | { readonly query: 'own name' }
);
