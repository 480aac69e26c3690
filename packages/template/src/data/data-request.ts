import type { ConsulParameters } from './catalog-request.js';

/** Data from outside a template. {@link requestName} gives each request the name under which users see it. */
export type DataRequest =
  /** A variable. With `waits`, the template is not rendered until it exists. */
  | { readonly kind: 'variable'; readonly path: string; readonly at: VariablePlace; readonly waits: boolean }
  /** The metadata of all variables whose path begins with `prefix`. */
  | { readonly kind: 'variables'; readonly prefix: string; readonly at: VariablePlace; readonly waits: boolean }
  /** The instances of a service in the cluster's registry. */
  | {
      readonly kind: 'nomad service';
      readonly name: string;
      /** Empty for the region of the node. */
      readonly region: string;
      /** Empty for all instances. */
      readonly tag: string;
      /** Chooses at most `count` instances, deterministically for a key. */
      readonly choice?: { readonly count: number; readonly key: string };
    }
  | { readonly kind: 'nomad services' }
  /** The instances of a service in Consul, or in the registry if the node has no Consul. */
  | {
      readonly kind: 'service';
      readonly name: string;
      readonly tag: string;
      readonly datacenter: string;
      readonly near: string;
      /** Statuses of checks, such as `passing`; `any` for all instances. */
      readonly filters: readonly string[];
      readonly parameters?: ConsulParameters;
      /** Asks for the instances that accept connections of the service mesh; default false. */
      readonly isConnect?: boolean;
    }
  | { readonly kind: 'services'; readonly datacenter: string; readonly parameters?: ConsulParameters }
  /** The value of a key in Consul. With `waits`, the template is not rendered until it exists. */
  | {
      readonly kind: 'key';
      readonly key: string;
      readonly datacenter: string;
      readonly parameters?: ConsulParameters;
      readonly waits: boolean;
    }
  /** All keys in Consul that begin with `prefix`. */
  | {
      readonly kind: 'keys';
      readonly prefix: string;
      readonly datacenter: string;
      readonly parameters?: ConsulParameters;
      readonly waits: boolean;
    }
  /** A secret in Vault, with values to write if there are any. */
  | {
      readonly kind: 'secret';
      readonly path: string;
      readonly values: Readonly<Record<string, string>>;
      /** Whether it is a write, also without values, that must return a certificate; default false. */
      readonly isCertificate?: boolean;
      /** Whether it is a write although it has no values; default false. */
      readonly isEmptyWrite?: boolean;
    }
  | { readonly kind: 'secrets'; readonly path: string }
  /** The content of a file. */
  | { readonly kind: 'file'; readonly path: string };

/** Empty strings mean the task's namespace and region. */
export interface VariablePlace {
  readonly namespace: string;
  readonly region: string;
}

/** A variable with its items. */
export interface VariableData {
  readonly namespace: string;
  readonly path: string;
  readonly createIndex: number;
  readonly modifyIndex: number;
  /** Both are Unix times; default 0. */
  readonly createTimeMs?: number;
  readonly modifyTimeMs?: number;
  readonly items: Readonly<Record<string, string>>;
}

/** An instance of a service in the cluster's registry, with the fields of its HTTP API. */
export interface NomadServiceData {
  readonly ID: string;
  readonly ServiceName: string;
  readonly NodeID: string;
  readonly Address: string;
  readonly Port: number;
  readonly Datacenter: string;
  readonly Tags: readonly string[] | null;
  readonly JobID: string;
  readonly AllocID: string;
}

/** What each kind of request returns. */
export interface DataReplies {
  variable: VariableData | undefined;
  variables: readonly Omit<VariableData, 'items'>[];
  'nomad service': readonly NomadServiceData[];
  'nomad services': readonly { readonly name: string; readonly tags: readonly string[] }[];
  /** The response of Consul's `/v1/health/service/:name`. */
  service: readonly unknown[];
  services: readonly { readonly name: string; readonly tags: readonly string[] }[];
  key: string | undefined;
  keys: readonly {
    readonly key: string;
    readonly value: string;
    readonly createIndex?: number;
    readonly modifyIndex?: number;
    readonly lockIndex?: number;
    /** An unsigned 64-bit integer, in decimal. */
    readonly flags?: string;
    readonly session?: string;
  }[];
  /** Vault's JSON response. */
  secret: unknown;
  secrets: readonly string[];
  file: string;
}

/** The result of a request. `pending` means that the data has not arrived or does not exist yet. */
export type DataAnswer<K extends keyof DataReplies> =
  | { readonly state: 'known'; readonly value: DataReplies[K] }
  | { readonly state: 'pending' };

/** Looks up fetched data. Never blocks: the caller fetches what the template requested, and renders again. */
export interface TemplateData {
  /** @throws an `Error` if the data can never be read, for example because the node has no Consul */
  read<R extends DataRequest>(request: R): DataAnswer<R['kind']>;
}
