import { NAMESPACE_WIRE } from '@steppe/domain';
import { accepted, called, written } from '@steppe/http/schema';

export const NAMESPACE_INPUT = accepted(NAMESPACE_WIRE, called('NamespaceInput', 'Name'));
export const NAMESPACE_OUTPUT = written(NAMESPACE_WIRE);
