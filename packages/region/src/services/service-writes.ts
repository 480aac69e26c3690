import type { Allocation, ReportedService } from '@steppe/domain';
import { isClientTerminal, type StoredService } from '@steppe/domain/internal';
import type { StateTransaction } from '@steppe/state';
import { NODES, SERVICE_INSTANCES, serviceKey, SERVICES } from '@steppe/state/internal';
import { isIP } from 'node:net';
import { isDeepStrictEqual } from 'node:util';

/** Replaces the instances of an allocation with those that its node reports. A terminal allocation has none. */
export function putServices(
  tx: StateTransaction,
  allocation: Pick<Allocation, 'id' | 'namespace' | 'jobId' | 'nodeId' | 'clientStatus'>,
  reported: readonly ReportedService[],
): void {
  const { id: allocId, namespace, jobId, nodeId } = allocation;
  const wanted = new Map(isClientTerminal(allocation) ? [] : reported.filter(isUsable).map((each) => [each.id, each]));
  const known = [...tx.find(SERVICE_INSTANCES, 'allocation', allocId)];
  for (const before of known) {
    const service = wanted.get(before.id);
    if (service === undefined) removeInstance(tx, before);
    else if (isSame(before, service) && before.health === service.health) wanted.delete(before.id);
    // The name of a service is part of its id, but not the only one.
    else if (before.serviceName !== service.serviceName) removeInstance(tx, before);
  }
  const datacenter = tx.get(NODES, nodeId)?.datacenter ?? '';
  for (const service of wanted.values()) {
    const known = tx.get(SERVICE_INSTANCES, service.id);
    // IDs are unique only as long as nodes are honest.
    if (known !== undefined && known.allocId !== allocId) continue;
    const { id, serviceName, tags, address, port, consul, health } = service;
    const instance = { id, serviceName, tags, address, port, ...(consul && { consul }), ...(health && { health }) };
    // A change of health alone does not undo a deletion.
    const isDeleted = known?.isDeleted === true && isSame(known, service);
    tx.put(SERVICE_INSTANCES, { ...instance, namespace, nodeId, datacenter, jobId, allocId, isDeleted });
    if (!isDeleted) count(tx, { namespace, serviceName }, known === undefined || known.isDeleted ? 1 : 0);
  }
}

/** Removes the instances of a terminal or deleted allocation. */
export function deleteServices(tx: StateTransaction, allocId: string): void {
  const known = [...tx.find(SERVICE_INSTANCES, 'allocation', allocId)];
  for (const instance of known) removeInstance(tx, instance);
}

/** Hides an instance until its node reports a change to it. @returns whether it existed */
export function hideInstance(
  tx: StateTransaction,
  { id, namespace }: Pick<StoredService, 'id' | 'namespace'>,
): boolean {
  const instance = tx.get(SERVICE_INSTANCES, id);
  if (instance === undefined || instance.isDeleted || instance.namespace !== namespace) return false;
  tx.put(SERVICE_INSTANCES, { ...instance, isDeleted: true });
  count(tx, instance, -1);
  return true;
}

/** Marks an instance as changed. */
export function touchInstance(tx: StateTransaction, id: string): void {
  const instance = tx.get(SERVICE_INSTANCES, id);
  if (instance === undefined || instance.isDeleted) return;
  tx.put(SERVICE_INSTANCES, { ...instance });
  count(tx, instance, 0);
}

function removeInstance(tx: StateTransaction, instance: StoredService): void {
  tx.delete(SERVICE_INSTANCES, instance.id);
  if (!instance.isDeleted) count(tx, instance, -1);
}

/** Marks a service as changed, which wakes its blocking queries. */
function count(
  tx: StateTransaction,
  { namespace, serviceName }: Pick<StoredService, 'namespace' | 'serviceName'>,
  change: -1 | 0 | 1,
): void {
  const key = serviceKey({ namespace, serviceName });
  const instances = (tx.get(SERVICES, key)?.instances ?? 0) + change;
  if (instances > 0) tx.put(SERVICES, { namespace, serviceName, instances });
  else tx.delete(SERVICES, key);
}

const isSame = (before: StoredService, { consul, health: _health, ...reported }: ReportedService): boolean =>
  isDeepStrictEqual(before.consul, consul) &&
  Object.entries(reported).every(([name, value]) => isDeepStrictEqual(before[name as keyof StoredService], value));

/** State keys are limited to 1,024 bytes of UTF-8 without NUL. A service's key also contains its namespace. */
const isKey = (text: string, maxBytes: number): boolean =>
  text !== '' && !/[\0\p{Surrogate}]/u.test(text) && Buffer.byteLength(text) <= maxBytes;

/** A wildcard address cannot be connected to. */
const isUsable = ({ id, serviceName, address }: ReportedService): boolean =>
  isKey(id, 512) && isKey(serviceName, 512) && !(isIP(address) !== 0 && /^[0:.]+$/.test(address));
