// @needs real-time
// `stored-data` opens the first region of each format. These are the regions of other releases with the same formats.
import { describeEtcdData, ETCD_FORMATS } from './etcd-data.js';
import { STORED_REGIONS } from './stored-regions.js';

describeEtcdData(STORED_REGIONS.filter((stored) => stored.engine !== 'lmdb' && !ETCD_FORMATS.includes(stored)));
