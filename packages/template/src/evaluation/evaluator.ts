import { errorMessage, goQuote } from '@steppe/values';
import type { ParsedTemplates } from '../syntax/parser.js';
import {
  describeNode,
  type Command,
  type Operand,
  type Pipeline,
  type RangeNode,
  type TemplateNode,
} from '../syntax/nodes.js';
import { executionError, isTemplateError, tooLarge } from '../syntax/template-error.js';
import { bytesFromText, hasRawBytes, textFromBytes } from '../values/bytes.js';
import { formatValue, printValue } from '../values/format-value.js';
import { goVariadic, type GoFunctions } from '../values/go-function.js';
import {
  GoInteger,
  GoList,
  GoMap,
  GoObject,
  integerOf,
  missingValue,
  typeName,
  type GoFunction,
  type GoValue,
  type ParameterType,
} from '../values/go-value.js';
import { sortedEntries } from '../values/map-order.js';
import { Scope } from '../values/scope.js';
import { isTrue } from '../values/truth.js';
import { checkedArgument, constantArgument, constantValue, passedArgument, takesNil } from './arguments.js';

/**
 * What a missing map key yields: an error, the zero value of the element type, or no value. `api` is for HTTP API
 * responses: an error for capitalized names, which are struct fields, and otherwise no value.
 */
export type MissingKey = 'error' | 'zero' | 'none' | 'api';

export interface RenderOptions {
  readonly functions: GoFunctions;
  /** The initial value of `.`; default: none. */
  readonly dot?: GoValue;
  /** Default: `none`. */
  readonly missingKey?: MissingKey;
  /** Maximum output in characters; default: 64 million. */
  readonly maxOutput?: number;
  /** Maximum number of commands and iterations; default: two million. */
  readonly maxSteps?: number;
}

const MAX_OUTPUT = 64_000_000;
const MAX_STEPS = 2_000_000;
/** Number of characters or elements that count as one step of a function. */
const SIZE_OF_STEP = 100;
/** Maximum depth of template calls. */
const MAX_CALLS = 1_000;

/** How the body of a range ended, if not with its last node. */
type Jump = 'break' | 'continue' | undefined;

/** The part of a template that an error names. */
type Place = Operand | Command | Extract<TemplateNode, { readonly kind: 'template' }>;

/** The result of the previous command, which becomes the last argument; `undefined` for the first command. */
type Piped = { readonly value: GoValue } | undefined;

/** Renders one template once. */
export class Evaluator {
  readonly #source: string;
  readonly #templates: ParsedTemplates;
  /** The first table with the name wins. Merging them would take longer than rendering a short template. */
  readonly #functions: readonly GoFunctions[];
  readonly #options: RenderOptions;
  #written: string[] = [];
  #length = 0;
  #steps = 0;
  #calls = 0;
  #name = '';
  #scope: Scope;
  /** The part that is being evaluated. */
  #place: Place | undefined;

  constructor(
    source: string,
    templates: ParsedTemplates,
    { builtIn, ...options }: RenderOptions & { readonly builtIn: GoFunctions },
  ) {
    this.#source = source;
    this.#templates = templates;
    this.#options = options;
    const executeTemplate = goVariadic(['string'], 'interface {}', (name, dot) => this.#execute(name, dot));
    this.#functions = [options.functions, builtIn, { executeTemplate }];
    this.#scope = new Scope(options.dot);
  }

  /** @throws TEMPLATE_FAILED, TEMPLATE_TOO_LARGE */
  render(): string {
    try {
      this.#walk(this.#templates.get('') ?? [], this.#options.dot);
    } catch (error) {
      if (isTemplateError(error)) throw error;
      throw this.#error(errorMessage(error));
    }
    return this.#written.join('');
  }

  #walk(nodes: readonly TemplateNode[], dot: GoValue): Jump {
    for (const node of nodes) {
      const jump = this.#visit(node, dot);
      if (jump !== undefined) return jump;
    }
    return undefined;
  }

  #visit(node: TemplateNode, dot: GoValue): Jump {
    this.#step();
    switch (node.kind) {
      case 'text':
        this.#write(node.text);
        return undefined;
      case 'action': {
        const value = this.#evaluatePipeline(node.pipeline, dot);
        if (node.pipeline.variables.length === 0) {
          this.#write(value === undefined || value === null ? '<no value>' : formatValue(value));
        }
        return undefined;
      }
      case 'if':
      case 'with':
        return this.#scoped(() => {
          const value = this.#evaluatePipeline(node.pipeline, dot);
          if (!isTrue(value)) return this.#walk(node.otherwise, dot);
          return this.#walk(node.body, node.kind === 'with' ? value : dot);
        });
      case 'range':
        return this.#scoped(() => this.#evaluateRange(node, dot));
      case 'template':
        this.#call(node, dot);
        return undefined;
      default:
        return node.kind;
    }
  }

  #evaluateRange(node: RangeNode, dot: GoValue): Jump {
    const { pipeline, body, otherwise } = node;
    const { variables, isAssignment } = pipeline;
    // The variables receive the elements instead of the whole list.
    const over = this.#evaluatePipeline({ ...pipeline, variables: [] }, dot);
    let isEmpty = true;
    for (const [key, value] of this.#elements(over, variables.length)) {
      isEmpty = false;
      const jump = this.#scoped(() => {
        this.#step();
        const values = variables.length === 2 ? [key, value] : [value];
        for (const [n, name] of variables.entries()) {
          if (isAssignment) this.#scope.assign(name, values[n]);
          else this.#scope.declare(name, values[n]);
        }
        return this.#walk(body, value);
      });
      if (jump === 'break') break;
    }
    return isEmpty ? this.#walk(otherwise, dot) : undefined;
  }

  /** The keys and elements of a value. @throws an `Error` if it has none */
  *#elements(value: GoValue, variables: number): Iterable<readonly [GoValue, GoValue]> {
    if (value === undefined || value === null) return;
    const count = integerOf(value);
    if (value instanceof GoList) {
      for (const [n, item] of value.items.entries()) yield [BigInt(n), item];
    } else if (value instanceof GoMap) {
      yield* sortedEntries(value);
    } else if (count !== undefined) {
      if (variables > 1) throw new Error(`can't use ${count} to iterate over more than one variable`);
      const isPlain = !(value instanceof GoInteger);
      for (let n = 0n; n < count; n += 1n) yield [n, isPlain ? n : new GoInteger(value.type, n)];
    } else {
      throw new Error(`range can't iterate over ${printValue(value)}`);
    }
  }

  #call(node: Extract<TemplateNode, { readonly kind: 'template' }>, dot: GoValue): void {
    this.#place = node;
    const body = this.#templates.get(node.name);
    if (body === undefined) throw new Error(`template ${goQuote(node.name)} not defined`);
    const argument = node.pipeline === undefined ? undefined : this.#evaluatePipeline(node.pipeline, dot);
    this.#evaluateInside(node.name, body, argument);
  }

  /** The function `executeTemplate`, which returns what the named template writes. */
  #execute(name: string, dot: GoValue): string {
    const body = this.#templates.get(name);
    if (body === undefined) throw new Error(`template ${goQuote(name)} not defined`);
    const before = this.#written;
    this.#written = [];
    this.#evaluateInside(name, body, dot);
    const text = this.#written.join('');
    this.#written = before;
    return text;
  }

  /** Renders a named template, which only sees its own variables. */
  #evaluateInside(name: string, body: readonly TemplateNode[], dot: GoValue): void {
    const before = { name: this.#name, scope: this.#scope };
    this.#calls += 1;
    if (this.#calls > MAX_CALLS) throw new Error(`exceeded maximum template depth (${MAX_CALLS})`);
    this.#name = name;
    this.#scope = new Scope(dot);
    this.#walk(body, dot);
    this.#calls -= 1;
    this.#name = before.name;
    this.#scope = before.scope;
  }

  #evaluatePipeline(pipeline: Pipeline, dot: GoValue): GoValue {
    this.#place = pipeline;
    let piped: Piped;
    for (const command of pipeline.commands) {
      // A nil interface and a missing value are the same to the next command.
      piped = { value: this.#evaluateCommand(command, dot, piped) ?? undefined };
    }
    for (const name of pipeline.variables) {
      if (pipeline.isAssignment) this.#scope.assign(name, piped?.value);
      else this.#scope.declare(name, piped?.value);
    }
    return piped?.value;
  }

  #evaluateCommand(command: Command, dot: GoValue, piped: Piped): GoValue {
    this.#step();
    const { operands } = command;
    const [first] = operands;
    switch (first.kind) {
      case 'field':
      case 'chain':
        return this.#evaluateMember(first, dot, { operands, piped });
      case 'variable':
        if (first.names.length > 0) return this.#evaluateMember(first, dot, { operands, piped });
        break;
      case 'function':
        return this.#evaluateFunction(first, dot, { operands, piped, place: command });
      default:
    }
    if (first.kind !== 'pipeline') this.#place = first;
    if (operands.length > 1 || piped !== undefined) {
      throw new Error(`can't give argument to non-function ${describeNode(first)}`);
    }
    if (first.kind === 'variable') return this.#scope.get(first.name);
    if (first.kind === 'pipeline') return this.#evaluatePipeline(first, dot);
    if (first.kind === 'dot') return dot;
    if (first.kind === 'nil') throw new Error('nil is not a command');
    return constantValue(first);
  }

  /** Evaluates `.a.b`, `$x.a` or `(…).a`, whose last part may be a method with arguments. */
  #evaluateMember(
    node: Extract<Operand, { readonly names: readonly string[] }>,
    dot: GoValue,
    call: { readonly operands: readonly Operand[]; readonly piped: Piped },
  ): GoValue {
    this.#place = node;
    let value: GoValue = dot;
    if (node.kind === 'variable') value = this.#scope.get(node.name);
    if (node.kind === 'chain') value = this.#evaluateArgument(node.of, dot, undefined);
    const { names } = node;
    for (const [n, name] of names.entries()) {
      const isLast = n === names.length - 1;
      value = this.#evaluateField(
        value,
        name,
        dot,
        isLast ? { ...call, place: node } : { operands: [], piped: undefined, place: node },
      );
    }
    return value;
  }

  #evaluateField(
    value: GoValue,
    name: string,
    dot: GoValue,
    call: { readonly operands: readonly Operand[]; readonly piped: Piped; readonly place: Place },
  ): GoValue {
    const { missingKey = 'none' } = this.#options;
    if (value === undefined) {
      if (missingKey === 'error') throw new Error(`nil data; no entry for key ${goQuote(name)}`);
      return undefined;
    }
    if (value === null) throw new Error(`nil pointer evaluating interface {}.${name}`);
    const method = methodOf(value, name);
    if (method !== undefined) return this.#invoke(method, name, dot, call);
    const hasArguments = call.operands.length > 1 || call.piped !== undefined;
    if (value instanceof GoObject && Object.hasOwn(value.fields, name)) {
      if (hasArguments) throw new Error(`${name} has arguments but cannot be invoked as function`);
      return value.fields[name];
    }
    if (value instanceof GoMap) {
      if (hasArguments) throw new Error(`${name} is not a method but has arguments`);
      if (value.entries.has(name)) return value.entries.get(name);
      if (missingKey === 'error') throw new Error(`map has no entry for key ${goQuote(name)}`);
      if (missingKey === 'api' && /^\p{Lu}/u.test(name)) throw new Error(`can't evaluate field ${name}`);
      if (missingKey !== 'zero') return undefined;
      return missingValue(value);
    }
    throw new Error(`can't evaluate field ${name} in type ${typeName(value)}`);
  }

  #evaluateFunction(
    node: Extract<Operand, { readonly kind: 'function' }>,
    dot: GoValue,
    call: { readonly operands: readonly Operand[]; readonly piped: Piped; readonly place: Place },
  ): GoValue {
    this.#place = node;
    const { name } = node;
    const called = this.#functions.find((each) => Object.hasOwn(each, name))?.[name];
    if (called === undefined) throw new Error(`${goQuote(name)} is not a defined function`);
    return this.#invoke(called, name, dot, call);
  }

  #invoke(
    called: GoFunction,
    name: string,
    dot: GoValue,
    { operands, piped, place }: { readonly operands: readonly Operand[]; readonly piped: Piped; readonly place: Place },
  ): GoValue {
    const given = operands.slice(1);
    const { parameters, rest } = called;
    const count = given.length + (piped === undefined ? 0 : 1);
    if (rest === undefined ? count !== parameters.length : count < parameters.length) {
      const wanted = `${rest === undefined ? '' : 'at least '}${parameters.length}`;
      throw new Error(`wrong number of args for ${name}: want ${wanted} got ${count}`);
    }
    const typeAt = (n: number): ParameterType => parameters[n] ?? rest ?? 'interface {}';
    if (name === 'and' || name === 'or') return this.#decide(name, given, dot, piped);
    const values = given.map((operand, n) => this.#evaluateArgument(operand, dot, typeAt(n)));
    if (piped !== undefined) values.push(checkedArgument(piped.value, typeAt(values.length)));
    // Large arguments cost extra steps. They are charged before the call, so that the limit can prevent it.
    const size = values.reduce<number>((sum, value) => sum + sizeOf(value), 0);
    this.#step(Math.floor(size / SIZE_OF_STEP));
    try {
      const result = called.call(values.map((value, n) => passedArgument(value, typeAt(n))) as readonly GoValue[]);
      if (typeof result === 'string' && result.length > this.#maxOutput) throw this.#tooLong();
      this.#step(Math.floor(((size % SIZE_OF_STEP) + sizeOf(result)) / SIZE_OF_STEP));
      // Bytes that a function has joined may form characters.
      return typeof result === 'string' && hasRawBytes(result) ? textFromBytes(bytesFromText(result)) : result;
    } catch (error) {
      if (isTemplateError(error)) throw error;
      this.#place = place;
      throw new Error(`error calling ${name}: ${errorMessage(error)}`, { cause: error });
    }
  }

  /** Evaluates the arguments of `and` or `or` with short-circuiting. */
  #decide(name: 'and' | 'or', given: readonly Operand[], dot: GoValue, piped: Piped): GoValue {
    let value: GoValue;
    for (const operand of given) {
      value = this.#evaluateArgument(operand, dot, 'interface {}');
      if (isTrue(value) === (name === 'or')) return value;
    }
    return piped === undefined ? value : piped.value;
  }

  /** @param type - the type of the parameter; `undefined` for a value whose fields are read */
  #evaluateArgument(operand: Operand, dot: GoValue, type: ParameterType | undefined): GoValue {
    this.#place = operand;
    const check = (value: GoValue): GoValue => (type === undefined ? value : checkedArgument(value, type));
    const alone = { operands: [], piped: undefined };
    switch (operand.kind) {
      case 'dot':
        return check(dot);
      case 'nil':
        if (type !== undefined && !takesNil(type)) throw new Error(`cannot assign nil to ${type}`);
        return null;
      case 'field':
      case 'chain':
        return check(this.#evaluateMember(operand, dot, alone));
      case 'variable':
        return check(
          operand.names.length > 0 ? this.#evaluateMember(operand, dot, alone) : this.#scope.get(operand.name),
        );
      case 'function':
        return check(this.#evaluateFunction(operand, dot, { ...alone, place: operand }));
      case 'pipeline':
        return check(this.#evaluatePipeline(operand, dot));
      default:
        return type === undefined ? constantValue(operand) : constantArgument(operand, type);
    }
  }

  #scoped<T>(work: () => T): T {
    const { size } = this.#scope;
    const result = work();
    this.#scope.truncate(size);
    return result;
  }

  get #maxOutput(): number {
    return this.#options.maxOutput ?? MAX_OUTPUT;
  }

  #write(text: string): void {
    this.#length += text.length;
    if (this.#length > this.#maxOutput) throw this.#tooLong();
    this.#written.push(text);
  }

  #step(count = 1): void {
    const { maxSteps = MAX_STEPS } = this.#options;
    this.#steps += count;
    if (this.#steps > maxSteps) throw tooLarge(`template needs more than ${maxSteps} steps`);
  }

  #tooLong(): Error {
    return tooLarge(`template writes more than ${this.#maxOutput} characters`);
  }

  #error(reason: string): Error {
    const place = this.#place;
    const before = this.#source.slice(0, place?.at ?? 0);
    const lineStart = before.lastIndexOf('\n') + 1;
    const line = before.split('\n').length;
    const column = Buffer.byteLength(before.slice(lineStart));
    return executionError({ line, column }, { name: this.#name, source: describePlace(place), reason });
  }
}

function sizeOf(value: GoValue): number {
  if (typeof value === 'string') return value.length;
  if (value instanceof GoList) return value.items.length;
  return value instanceof GoMap ? value.entries.size : 0;
}

function methodOf(value: GoValue, name: string): GoFunction | undefined {
  const methods =
    value instanceof GoObject
      ? value.methods
      : value instanceof GoMap || value instanceof GoList
        ? value.members?.methods
        : undefined;
  return methods !== undefined && Object.hasOwn(methods, name) ? methods[name] : undefined;
}

function describePlace(place: Place | undefined): string {
  if (place === undefined) return '';
  if (place.kind !== 'template') return describeNode(place);
  const argument = place.pipeline === undefined ? '' : ` ${describeNode(place.pipeline)}`;
  return `{{template ${goQuote(place.name)}${argument}}}`;
}
