import type { AllocHookContext, TaskHookContext } from '@steppe/client';
import type { NodeRegistration } from '@steppe/domain';
import type { ServiceCheck } from '@steppe/domain/internal';
import type { OfferedService } from '../registration/offered-service.js';
import { serviceAddress } from '../registration/service-address.js';

/**
 * The address that a check probes.
 * @throws an `Error` that names the service if it has no such address
 */
export function checkAddress(
  { places, service }: Pick<OfferedService, 'places' | 'service'>,
  { addressMode, portLabel }: Pick<ServiceCheck, 'addressMode' | 'portLabel'>,
  node: Pick<NodeRegistration, 'attributes'>,
): { readonly host: string; readonly port: number } {
  const { address, port } = serviceAddress(
    {
      name: service.name,
      address: addressMode === '' ? service.address : '',
      addressMode: addressMode || (service.address === '' ? 'host' : 'auto'),
      portLabel: portLabel || service.portLabel,
    },
    places,
  );
  return { host: address || (node.attributes['unique.network.ip-address'] ?? '127.0.0.1'), port };
}

/** The task that a check or its service names; `undefined` if neither does. */
export const namedTask = (
  { service }: Pick<OfferedService, 'service'>,
  { taskName }: Pick<ServiceCheck, 'taskName'>,
): string | undefined => taskName || service.taskName || undefined;

/** The task that runs the script of a check; `undefined` if it does not run or cannot run commands. */
export function scriptTask(
  offered: Pick<OfferedService, 'service' | 'task'>,
  check: Pick<ServiceCheck, 'taskName'>,
  allocation: Pick<AllocHookContext, 'tasks'>,
): TaskHookContext | undefined {
  const name = namedTask(offered, check) ?? offered.task;
  const task = allocation.tasks().find((each) => each.name === name);
  return task?.running()?.execute === undefined ? undefined : task;
}

/** A check with everything that determines its behaviour. */
export interface PlacedCheck {
  readonly offered: OfferedService;
  readonly check: ServiceCheck;
  /** The check before interpolation. */
  readonly source: ServiceCheck;
  /** Changes when the check has to be restarted. Tags and meta are not part of it. */
  readonly key: string;
}

export function checksOf(offered: OfferedService): readonly PlacedCheck[] {
  const { id, address, port, places, service } = offered;
  const addresses = [
    address,
    port,
    service.address,
    places.groupAddress,
    places.groupAddressIpv6,
    places.driverNetwork?.address,
  ];
  return service.checks.map((check, n) => ({
    offered,
    check,
    source: offered.source.checks[n] ?? check,
    key: JSON.stringify([id, addresses, service.taskName, check]),
  }));
}
