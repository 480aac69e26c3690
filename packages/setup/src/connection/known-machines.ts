import { tryDecodeValue } from '@steppe/domain/decoding/internal';
import type { Environment } from '@steppe/runtime/internal';
import { lstatSync } from 'node:fs';
import * as v from 'valibot';
import { connectionFile, readFields, writeFields } from './connection-file.js';

const MACHINES = v.array(v.string());

/** The SSH destinations that `steppe machine` has used for the cluster of the saved connection. */
export function readMachines(environment: Environment): readonly string[] {
  const file = fileInUse(environment);
  return (file === undefined ? undefined : tryDecodeValue(MACHINES, readFields(file)['machines'])) ?? [];
}

export function rememberMachine(destination: string, environment: Environment): void {
  const [file, known] = [fileInUse(environment), readMachines(environment)];
  // A link belongs to whatever manages its target.
  if (file === undefined || lstatSync(file, { throwIfNoEntry: false })?.isFile() !== true) return;
  if (!known.includes(destination)) writeFields(file, { ...readFields(file), machines: [...known, destination] });
}

const fileInUse = (environment: Environment): string | undefined =>
  environment['STEPPE_CONNECTION'] ? undefined : connectionFile(environment);
