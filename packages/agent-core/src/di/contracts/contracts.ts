import type { Contract } from '@steppe/values/internal';
import { agentContracts } from './agent-contracts.js';
import { clientContracts } from './client-contracts.js';
import { httpContracts } from './http-contracts.js';
import { serverContracts } from './server-contracts.js';

let all: ReadonlyMap<unknown, Contract> | undefined;

/** The contract of each contribution point of an agent, by its token. Agents without added modules never create them. */
export const contracts = (): ReadonlyMap<unknown, Contract> =>
  (all ??= new Map(
    Object.entries({ ...agentContracts(), ...httpContracts(), ...clientContracts(), ...serverContracts() }).map(
      ([id, contract]) => [Symbol.for(id), contract],
    ),
  ));
