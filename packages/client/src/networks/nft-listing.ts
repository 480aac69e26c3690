import { decodeJson, lenient } from '@steppe/domain/decoding/internal';
import * as v from 'valibot';

const { list, optional, text } = lenient;

/** Where a list has one item, `nft` may print the item alone. */
export const NFT_LIST = v.pipe(
  v.optional(v.unknown(), []),
  v.transform((value): readonly unknown[] => [value].flat()),
);

const NAMED_SET = optional(v.object({ name: text, elem: NFT_LIST }));
const NFT_OBJECT = v.object({
  chain: optional(v.object({ family: text, table: text, name: text, hook: text, policy: text })),
  rule: optional(v.object({ chain: text, expr: NFT_LIST })),
  set: NAMED_SET,
  map: NAMED_SET,
});
/** A part of a table. It has at most one of the fields. */
export type NftObject = v.InferOutput<typeof NFT_OBJECT>;

const LISTING = lenient.object({ nftables: list(NFT_OBJECT) });

/** Decodes the output of `nft -j list`. */
export const decodeListing = (listing: string): readonly NftObject[] =>
  decodeJson(LISTING, listing, { subject: 'the output of nft' }).nftables;
