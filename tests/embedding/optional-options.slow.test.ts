// Checks, with the TypeScript compiler, that the optional options of the public API accept `undefined` under
// `exactOptionalPropertyTypes`.
import { join, relative } from 'node:path';
import ts from 'typescript';
import { expect, test } from 'vitest';
import { ROOT } from '../tiers.ts';

const ENTRIES = [
  'embedded/src/index',
  'client/src/index',
  'client/src/pino/index',
  'browser/src/index',
  'transfer/src/index',
  'testing/src/index',
  'transfer/src/offline/index',
];

test('every optional property of an argument of the package accepts undefined', () => {
  const files = ENTRIES.map((entry) => join(ROOT, 'packages', `${entry}.ts`));
  const program = ts.createProgram(files, {
    strict: true,
    exactOptionalPropertyTypes: true,
    module: ts.ModuleKind.NodeNext,
  });
  const checker = program.getTypeChecker();
  const seen = { argument: new Set<ts.Node>(), result: new Set<ts.Node>() };
  const strict: string[] = [];

  function visitSymbol(symbol: ts.Symbol, role: keyof typeof seen): void {
    const node = symbol.declarations?.[0];
    const file = relative(ROOT, node?.getSourceFile().fileName ?? 'node_modules');
    if (node === undefined || file.includes('node_modules') || seen[role].has(node)) return;
    if (symbol.name.startsWith('#')) return;
    seen[role].add(node);
    const type = checker.getTypeOfSymbol(symbol);
    const isOptional = (symbol.flags & ts.SymbolFlags.Optional) !== 0;
    if (
      role === 'argument' &&
      isOptional &&
      type.isUnion() &&
      !type.types.includes(checker.getUndefinedType())
    )
      strict.push(`${file}: ${symbol.name}`);
    visit(type, role);
  }

  function visit(type: ts.Type, role: keyof typeof seen): void {
    for (const part of type.isUnion() ? type.types : [type]) {
      // An argument with methods is a client or a store, and not a set of options.
      if (role === 'argument' && part.getProperties().some(({ flags }) => flags & ts.SymbolFlags.Method))
        continue;
      for (const property of part.getProperties()) visitSymbol(property, role);
      if (role === 'argument') continue;
      for (const signature of part.getCallSignatures()) {
        for (const parameter of signature.parameters) visitSymbol(parameter, 'argument');
        const result = signature.getReturnType();
        for (const property of (checker.getAwaitedType(result) ?? result).getProperties())
          visitSymbol(property, role);
      }
    }
  }

  for (const file of files) {
    const module = checker.getSymbolAtLocation(program.getSourceFile(file) as ts.SourceFile) as ts.Symbol;
    for (const symbol of checker.getExportsOfModule(module)) visitSymbol(symbol, 'result');
  }
  expect(seen.argument.size).toBeGreaterThan(200);
  // A hook that is undefined by mistake would open the node to everyone, so it is refused.
  expect(strict).toEqual([expect.stringMatching(/: authorize$/)]);
});
