import { token } from '@steppe/runtime/di';
import type * as core from '../index.js';

export type PoolMember = core.PoolMember;
export const PoolMember = token<core.PoolMember>('@steppe/gossip/PoolMember');

/** The built-in member, for decorators to wrap. */
export const DefaultPoolMember = token<core.PoolMember>('@steppe/gossip/DefaultPoolMember');

export type Membership = core.Membership;
export const Membership = token<core.Membership>('@steppe/gossip/Membership');

/** The built-in view of the member, for decorators to wrap. */
export const DefaultMembership = token<core.GossipPool>('@steppe/gossip/DefaultMembership');

/** Optional: the options of `createMember`. */
export type GossipPoolOptions = core.GossipPoolOptions;
export const GossipPoolOptions = token<core.GossipPoolOptions>('@steppe/gossip/GossipPoolOptions');

/** Optional: decides who may join the pool. */
export type MemberGuard = core.MemberGuard;
export const MemberGuard = token<core.MemberGuard>('@steppe/gossip/MemberGuard');
