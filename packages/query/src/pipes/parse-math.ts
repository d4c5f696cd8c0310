/** Parses `math expression [as] name, …` into steps in postfix order. */

import { amountOf, DURATION } from '../filters/amounts.ts';
import { QUERY_LIMITS, queryError } from '../filters/query.ts';
import type { MathPipe, MathStep } from './pipe.ts';
import type { PipeReader } from './pipe-reader.ts';

/** The binary operators, lowest precedence first. As in LogsQL, all of them are left-associative. */
const OPERATORS = [/default\b/iy, /[+-]/y, /[*/%]/y, /\^/y];
const FUNCTIONS = ['abs', 'ceil', 'exp', 'floor', 'ln', 'max', 'min', 'round'] as const;
const NUMBER = /(?:\d+(?:\.\d+)?|\.\d+)(?:e[+-]?\d+)?(?![\w.])/iy;
const AMOUNT = new RegExp(String.raw`(?:${DURATION}|\d+(?:\.\d+)?[KMG]i?B)(?![\w.])`, 'y');
const FIELD = /[\p{L}_@$][\p{L}\p{N}_@$.]*/uy;

export function parseMath(reader: PipeReader): MathPipe {
  // A parenthesis here starts an expression.
  const results = reader.list(() => result(reader), false);
  return { kind: 'math', results, ...(reader.isLogsql && { inNanoseconds: true }) };
}

function result(reader: PipeReader): MathPipe['results'][number] {
  const { termsMax } = QUERY_LIMITS;
  const start = reader.next();
  const steps = expression(reader, 0);
  if (steps.length > termsMax) throw queryError(start, `an expression is limited to ${termsMax} terms`);
  const text = reader.text.slice(start, reader.next()).trim();
  if (reader.peek(/[=<>!&]/y))
    reader.fail('expected + - * / % ^ or a name, as in math errors / total as ratio');
  return { name: reader.keyword('as') || !reader.peek(/[,|)]|$/y) ? reader.name() : text, steps };
}

function expression(reader: PipeReader, depth: number, level = 0): MathStep[] {
  const operators = OPERATORS[level];
  if (operators === undefined) return operand(reader, depth);
  const steps = expression(reader, depth, level + 1);
  for (let found = reader.take(operators); found !== null; found = reader.take(operators))
    steps.push(...expression(reader, depth, level + 1), { operation: found[0].toLowerCase() });
  return steps;
}

function operand(reader: PipeReader, depth: number): MathStep[] {
  const { depthMax } = QUERY_LIMITS;
  if (depth > depthMax) reader.fail(`a query is limited to ${depthMax} levels of nesting`);
  if (reader.take(/-/y)) return [{ number: 0 }, ...operand(reader, depth + 1), { operation: '-' }];
  if (reader.take(/\(/y)) {
    const steps = expression(reader, depth + 1);
    reader.expect(/\)/y, 'an operator or a closing parenthesis');
    return steps;
  }
  if (reader.peek(/[a-z]\w*\s*\(/iy)) return call(reader, depth + 1);
  const number = reader.take(NUMBER);
  if (number !== null) return [{ number: Number(number[0]) }];
  const amount = reader.take(AMOUNT);
  if (amount !== null) return [{ number: amountOf(amount[0], reader.isLogsql) }];
  if (reader.peek(/["'`]/y)) return [{ field: reader.name() }];
  return [{ field: reader.fieldOf(reader.expect(FIELD, 'a number or the name of a field')) }];
}

function call(reader: PipeReader, depth: number): MathStep[] {
  const start = reader.next();
  const operation = reader.oneOf(FUNCTIONS, 'function', '. To use a result of stats, name it there with as');
  const [first, ...others] = reader.list(() => expression(reader, depth));
  if (first === undefined) throw queryError(start, `${operation} needs an argument`);
  if (operation === 'min' || operation === 'max') {
    if (others.length === 0)
      throw queryError(start, `${operation} needs two arguments here; for that of all rows, use stats`);
    return [...first, ...others.flatMap((other) => [...other, { operation }])];
  }
  const nearest = operation === 'round' ? (others.shift() ?? [{ number: 1 }]) : [];
  if (others.length > 0) throw queryError(start, `${operation} has too many arguments`);
  return [...first, ...nearest, { operation }];
}
