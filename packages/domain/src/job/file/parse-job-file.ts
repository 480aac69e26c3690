import {
  bcryptFunction,
  BlockReader,
  Budget,
  formatDiagnostic,
  object,
  parseBody,
  parseJsonBody,
  Scope,
  SourceText,
  STANDARD_FUNCTIONS,
  type Block,
  type BlockShape,
  type Body,
  type Diagnostic,
  type HclFunction,
  type ParsedBody,
} from '@steppe/hcl';
import { DiagnosticError, disabledFileFunctions, formatRange, hasErrors, headOf } from '@steppe/hcl/internal';
import type { BlockDocument } from './block-documents.js';
import { FileContext, rangeOf } from './file-context.js';
import { jobDocumentOfBlock } from './job-document-of-block.js';
import { JOB_SHAPE } from './job-shape.js';
import { isJsonSource } from './job-source.js';
import { evaluateLocals } from './local-values.js';
import { warningsOfLineEnds, warningsOfReferences } from './file-warnings.js';
import { readDeclaredVariables, VARIABLE_BLOCKS, type VariableDeclaration } from './variable-declarations.js';
import { UnreadableVariableFile } from './variable-files.js';
import { variableValues, type VariableSources } from './variable-values.js';

export interface JobFileOptions {
  /** Name of the source in errors; default `input.hcl`. */
  readonly name?: string;
  readonly variables?: VariableSources;
  /** Functions to add to or replace the standard ones; default {@link serverFunctions}. */
  readonly functions?: ReadonlyMap<string, HclFunction>;
  readonly budget?: Budget;
}

/** Result of parsing a job file. */
export interface JobFile {
  /** The job in the API's JSON, with `null` for values that were not given; `undefined` if the file is invalid. */
  readonly job: BlockDocument | undefined;
  readonly diagnostics: readonly Diagnostic[];
  /** All errors as one text, as shown by the command line and the API; empty if there are none. */
  readonly error: string;
  /** Declared variables by name, for callers that store the submitted values. */
  readonly declared: ReadonlyMap<string, VariableDeclaration>;
}

const TOP: BlockShape = {
  attributes: {},
  blocks: {
    ...VARIABLE_BLOCKS,
    locals: { shape: { each: { isExpression: true, read: (value) => value } }, isRepeated: true },
    job: { shape: JOB_SHAPE, labels: ['name'], isRepeated: true },
  },
};

/** Functions for untrusted sources: none can read files or run for long. */
const serverFunctions = (): ReadonlyMap<string, HclFunction> =>
  new Map([...disabledFileFunctions(), ['bcrypt', bcryptFunction({ maxCost: 14, maxCalls: 1 })]]);

/** Parses a job file in HCL 2 or its JSON form, with variables, local values, expressions and functions. */
export function parseJobFile(text: string, options: JobFileOptions = {}): JobFile {
  const { name = 'input.hcl', functions = serverFunctions(), budget = new Budget(), variables = {} } = options;
  const context = new FileContext(new Map([...STANDARD_FUNCTIONS, ...functions]), budget);
  const source = new SourceText(name, text);
  const reading = new JobFileReading(context, variables);
  try {
    return reading.read(isJsonSource(source.text) ? parseJsonBody(source, TOP) : parseBody(source));
  } catch (error) {
    if (error instanceof UnreadableVariableFile) {
      const [first, ...others] = error.diagnostics;
      return reading.failed(error.diagnostics, `unable to parse var file: ${firstOf(first, others.length)}`);
    }
    if (!(error instanceof DiagnosticError)) throw error;
    return reading.failed([error.diagnostic]);
  }
}

class JobFileReading {
  readonly #context: FileContext;
  readonly #variables: VariableSources;
  #declared: ReadonlyMap<string, VariableDeclaration> = new Map();

  constructor(context: FileContext, variables: VariableSources) {
    this.#context = context;
    this.#variables = variables;
  }

  read({ body, diagnostics }: ParsedBody): JobFile {
    if (hasErrors(diagnostics)) return this.failed(diagnostics, firstOf(diagnostics[0], diagnostics.length - 1));
    const { diagnostics: found } = this.#context;
    const job = this.#onlyJob(body);
    if (hasErrors(found)) return this.failed(found);
    this.#declared = readDeclaredVariables(body, this.#context);
    const values = variableValues(this.#declared, this.#variables, this.#context);
    const variables = new Scope([['var', object(values)]]);
    const locals = evaluateLocals(body, variables, this.#context);
    if (hasErrors(found)) return this.failed(found);
    return this.#job(body, job as Block, variables.with([['local', object(locals)]]));
  }

  failed(diagnostics: readonly Diagnostic[], error: string = diagnostics.map(formatDiagnostic).join('\n')): JobFile {
    return { job: undefined, diagnostics, error, declared: this.#declared };
  }

  /** Returns the `job` block if it is the only one and the file contains nothing unexpected. */
  #onlyJob(body: Body): Block | undefined {
    const context = this.#context;
    const evaluator = context.evaluator(body.source);
    const known = new Set(Object.keys(TOP.blocks));
    const strangers = { ...body, blocks: body.blocks.filter(({ type }) => !known.has(type)) };
    new BlockReader(evaluator).read(strangers, TOP, new Scope());
    context.diagnostics.push(...evaluator.takeDiagnostics());
    const [first, ...others] = body.blocks.filter(({ type }) => type === 'job');
    if (first === undefined && !hasErrors(context.diagnostics)) {
      context.report(undefined, 'Missing job block', 'A job block is required');
    }
    for (const other of others) {
      const place = formatRange(rangeOf(body.source, headOf(first as Block)));
      const detail = `Only one block of type "job" is allowed. Previous definition was at ${place}.`;
      context.report(rangeOf(body.source, headOf(other)), 'Duplicate job block', detail);
    }
    return first;
  }

  #job(body: Body, block: Block, scope: Scope): JobFile {
    const { source } = body;
    const { diagnostics } = this.#context;
    const evaluator = this.#context.evaluator(source);
    const reader = new BlockReader(evaluator);
    const { blocks } = reader.read({ ...body, attributes: [], blocks: [block] }, TOP, scope);
    diagnostics.push(...evaluator.takeDiagnostics());
    const [given] = blocks;
    if (given === undefined || hasErrors(diagnostics)) return this.failed(diagnostics);
    reader.finish();
    const late = evaluator.takeDiagnostics();
    if (hasErrors(late)) return this.failed(late, firstOf(late[0], late.length - 1));
    const job = jobDocumentOfBlock(given, (span, summary, detail) =>
      this.#context.report(rangeOf(source, span), summary, detail),
    );
    if (hasErrors(diagnostics)) return this.failed(diagnostics);
    diagnostics.push(...warningsOfReferences(evaluator.keptReferences, source), ...warningsOfLineEnds(source));
    return { job, diagnostics, error: '', declared: this.#declared };
  }
}

function firstOf(first: Diagnostic | undefined, others: number): string {
  if (first === undefined) return '';
  return others === 0 ? formatDiagnostic(first) : `${formatDiagnostic(first)}, and ${others} other diagnostic(s)`;
}
