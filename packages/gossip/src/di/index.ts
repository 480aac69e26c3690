export { gossipModule } from './module.js';
export {
  DefaultMembership,
  DefaultPoolMember,
  GossipPoolOptions,
  MemberGuard,
  Membership,
  PoolMember,
} from './tokens.js';
