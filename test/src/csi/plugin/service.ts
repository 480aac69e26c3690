import { ACCESS_MODES, type Method, type ReplyOf, type RequestOf } from '@steppe/csi/internal';
import { createHash } from 'node:crypto';
import type { Status, Storage } from './storage.js';

/** A running instance of the plugin. */
export interface Instance {
  readonly storage: Storage;
  readonly node: string;
  /** Empty for a plugin without topology. */
  readonly zone: string;
  readonly maxVolumes: number;
  readonly leavesTarget: boolean;
  readonly appliesFlags: readonly ('stage' | 'publish')[];
  /** Whether it has a capability, such as `STAGE_UNSTAGE_VOLUME`. */
  readonly has: (capability: string) => boolean;
}

export type Handlers = { readonly [M in Method]?: (request: RequestOf<M>, instance: Instance) => Partial<ReplyOf<M>> };

export class Refusal extends Error {
  readonly code: Status;

  constructor(code: Status, message: string) {
    super(message);
    this.code = code;
  }
}

export function refuse(code: Status, message: string): never {
  throw new Refusal(code, message);
}

export function requireFields(fields: Readonly<Record<string, unknown>>): void {
  for (const [name, value] of Object.entries(fields)) {
    if (value === undefined || value === '') refuse('INVALID_ARGUMENT', `${name} is missing`);
  }
}

export function requireOrder(condition: boolean, problem: string): void {
  if (!condition) refuse('FAILED_PRECONDITION', problem);
}

export function requireVolume(storage: Storage, externalId: string) {
  requireFields({ externalId });
  return storage.volumes.get(externalId) ?? refuse('NOT_FOUND', `no volume ${externalId}`);
}

export const accessModeOf = (capability: RequestOf<'NodeStageVolume'>['capability']): string =>
  ACCESS_MODES[capability?.accessMode?.value ?? 0] ?? '';

/** A short name that is safe in paths. Simple names stay readable. */
export const idOf = (name: string): string =>
  /^[\w-]{1,80}$/.test(name) ? name : createHash('sha256').update(name).digest('hex');
