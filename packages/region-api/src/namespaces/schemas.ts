import { NAMESPACE_WIRE } from '@steppe/domain';
import { NAMESPACE_LIMITS_WIRE } from '@steppe/domain/internal';
import { accepted, called, TEXT, withFields, written } from '@steppe/http/schema';

export const NAMESPACE_INPUT = accepted(NAMESPACE_WIRE, called('NamespaceInput', 'Name'));
export const NAMESPACE_OUTPUT = written(
  NAMESPACE_WIRE,
  withFields('Namespace', {}, { Hash: TEXT, Limits: written(NAMESPACE_LIMITS_WIRE) }),
);
