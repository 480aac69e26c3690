import { SERVICE_REGISTRATION_WIRE } from '@steppe/domain/internal';
import { listOf, mapOf, named, objectOf, orNull, TEXT, withFields, written } from '@steppe/http/schema';

/**
 * An instance of a service. Only those with the provider `consul` have metadata and a status, and only requests with
 * `healthy` get the health.
 */
export const SERVICE = written(
  SERVICE_REGISTRATION_WIRE,
  withFields('ServiceRegistration', {}, { Meta: orNull(mapOf(TEXT)), Status: TEXT, Health: TEXT }),
);

/** The names of the services in a namespace. */
export const SERVICE_NAMES = named(
  'ServiceRegistrationListStub',
  objectOf({
    Namespace: TEXT,
    Services: listOf(named('ServiceRegistrationStub', objectOf({ ServiceName: TEXT, Tags: listOf(TEXT) }))),
  }),
);
