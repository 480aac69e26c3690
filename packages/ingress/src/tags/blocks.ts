// Groups the tags of a service by the router, service or middleware that they configure.
import type { Protocol } from './rule.js';
import type { Note } from './scope.js';

const KEY = /^traefik\.(http|tcp)\.(routers|services|middlewares)\.([^.[\]\s]+)\.(.+)$/is;
const KINDS = ['routers', 'services', 'middlewares'] as const;
const MIDDLEWARE_LIST = /\.middlewares?(?:\[\d+\])?$/i;

export type BlockKind = (typeof KINDS)[number];

export interface Tag {
  /** The whole key, as the job spells it. */
  readonly key: string;
  /** The part of the key after the block's name, such as `basicAuth.users`. */
  readonly field: string;
  readonly value: string;
}

/** All tags that configure one router, service or middleware. */
export interface Block {
  readonly protocol: Protocol;
  readonly kind: BlockKind;
  readonly name: string;
  /** The tags, by their fields in lower case. */
  readonly tags: Map<string, Tag>;
}

export interface ParsedTags {
  readonly blocks: readonly Block[];
  readonly isCanary: boolean;
  /** Names a malformed tag that seems to assign middlewares. It may be meant to protect any of the routers. */
  readonly lostRestriction: string | undefined;
}

/** Reads tags as Traefik does: it ignores the case of keys and surrounding spaces, and the last of equal keys wins. */
export function readBlocks(tags: readonly string[], note: Note): ParsedTags {
  const blocks = new Map<string, Block>();
  let isCanary = false;
  let lostRestriction: string | undefined;
  for (const text of tags.filter((each) => /^\s*traefik\./i.test(each))) {
    const end = text.indexOf('=');
    const key = (end < 0 ? text : text.slice(0, end)).trim();
    const value = text.slice(end + 1).trim();
    const parsed = end >= 0 && text.startsWith('traefik.') ? parseKey(key) : undefined;
    if (key === 'traefik.nomad.canary') isCanary = value.toLowerCase() === 'true';
    else if (parsed !== undefined) {
      const { protocol, kind, name, field } = parsed;
      const id = `${protocol}.${kind}.${name.toLowerCase()}`;
      const block = blocks.get(id) ?? { protocol, kind, name, tags: new Map() };
      blocks.set(id, block);
      setTag(block, { key, field, value }, note);
    } else if (key.toLowerCase() !== 'traefik.enable') {
      note(`the tag ${key} has no effect`);
      if (MIDDLEWARE_LIST.test(key)) lostRestriction ??= `the tag ${key} is malformed`;
    }
  }
  return { blocks: [...blocks.values()], isCanary, lostRestriction };
}

function parseKey(key: string): (Omit<Block, 'tags'> & Pick<Tag, 'field'>) | undefined {
  const [, protocol = '', givenKind = '', name = '', field = ''] = KEY.exec(key) ?? [];
  const kind = KINDS.find((each) => each === givenKind.toLowerCase());
  return kind && { protocol: protocol.toLowerCase() === 'tcp' ? 'tcp' : 'http', kind, name, field };
}

function setTag({ tags }: Block, tag: Tag, note: Note): void {
  const field = tag.field.toLowerCase();
  const earlier = tags.get(field);
  if (earlier !== undefined && earlier.value !== tag.value)
    note(`only the last value of the tag ${tag.key} has an effect`);
  tags.set(field, tag);
}

export const blocksOfKind = (blocks: readonly Block[], protocol: Protocol, kind: BlockKind): readonly Block[] =>
  blocks.filter((block) => block.protocol === protocol && block.kind === kind);
