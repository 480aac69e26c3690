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
  const known = readMachines(environment);
  if (!known.includes(destination)) changeFields({ machines: [...known, destination] }, environment);
}

export function forgetMachine(destination: string, environment: Environment): void {
  changeFields({ machines: readMachines(environment).filter((each) => each !== destination) }, environment);
}

/** Changes the address of the saved connection, for when its server is being removed. */
export function preferServer(address: string, environment: Environment): void {
  changeFields({ address }, environment);
}

function changeFields(changes: object, environment: Environment): void {
  const file = fileInUse(environment);
  // A symbolic link is left alone, because another tool manages its target.
  if (file === undefined || lstatSync(file, { throwIfNoEntry: false })?.isFile() !== true) return;
  writeFields(file, { ...readFields(file), ...changes });
}

const fileInUse = (environment: Environment): string | undefined =>
  environment['STEPPE_CONNECTION'] ? undefined : connectionFile(environment);
