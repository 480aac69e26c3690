import { NODE_POOL_WIRE } from '@steppe/domain';
import { accepted, called, written } from '@steppe/http/schema';

export const NODE_POOL_INPUT = accepted(NODE_POOL_WIRE, called('NodePoolInput', 'Name'));
export const NODE_POOL = written(NODE_POOL_WIRE);
