import { parseHcl1 } from '@steppe/hcl';
import { readBlock, type BlockRule } from './block-reader.js';

const VARIABLE_RULE: BlockRule = {
  keys: {
    namespace: { json: 'Namespace', kind: 'text' },
    path: { json: 'Path', kind: 'text' },
    items: { json: 'Items', kind: 'textMap' },
    modify_index: { json: 'ModifyIndex', kind: 'integer' },
    // `var get -out hcl` writes these, and only the server sets them.
    create_index: { json: 'CreateIndex', kind: 'any' },
    create_time: { json: 'CreateTime', kind: 'any' },
    modify_time: { json: 'ModifyTime', kind: 'any' },
  },
};

/** A variable as a file describes it; everything may be missing. */
export interface VariableSpecification {
  readonly Namespace?: string;
  readonly Path?: string;
  readonly Items?: Readonly<Record<string, string>>;
  /** The index that the variable must have to be replaced. */
  readonly ModifyIndex?: number;
}

/** Reads the definition of a variable. @throws HCL_SYNTAX with line and column */
export const parseVariableHcl = (source: string): VariableSpecification =>
  readBlock(parseHcl1(source), VARIABLE_RULE, 'the variable');
