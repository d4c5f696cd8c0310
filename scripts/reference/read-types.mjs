// Reads the public API with the TypeScript compiler. A type is shown as its author wrote it where possible. Options and
// results that are computed from zod schemas or from the tables of settings are resolved to their plain properties.
import { createRequire } from 'node:module';
import path from 'node:path';
import { CONSTRUCTED, DERIVED, ENTRY_POINTS, LOW_LEVEL } from './entry-points.mjs';

// An import would first scan the whole compiler for its exports.
const require = createRequire(import.meta.url);
const ts = require('typescript');

const root = path.resolve(import.meta.dirname, '../..');
const fileOf = ({ source }) => fileToRead(`${root}/packages/${source}`);
const isLibrary = (file) => path.relative(root, file).includes('node_modules');

/** A module's declaration file is faster to read than its source, but lacks the comments in zod schemas. */
function fileToRead(file) {
  const [, folder, name] = /^(.*)\/(?:src|\.types)\/(.*?)(?:\.d)?\.ts$/.exec(file);
  const source = `${folder}/src/${name}.ts`;
  return ts.sys.readFile(source).includes("from 'zod'") ? source : `${folder}/.types/${name}.d.ts`;
}

function createProgram() {
  const { config } = ts.readConfigFile(path.join(root, 'tsconfig.base.json'), ts.sys.readFile);
  // Without stableTypeOrdering, an unrelated change can reorder the members of a union.
  const settings = {
    ...config.compilerOptions,
    types: ['node'],
    allowImportingTsExtensions: true,
    stableTypeOrdering: true,
  };
  const { options } = ts.convertCompilerOptionsFromJson(settings, root);
  const host = { ...ts.createCompilerHost(options), getCurrentDirectory: () => root };
  const cache = ts.createModuleResolutionCache(root, host.getCanonicalFileName, options);
  host.resolveModuleNameLiterals = (literals, importer, _reference, _options, file) =>
    literals.map((literal) => {
      // Only zod shapes the types that are shown, so the other libraries need not be parsed.
      if (!/^(\.|@mendlog\/|zod$)/.test(literal.text)) return { resolvedModule: undefined };
      const mode = ts.getModeForUsageLocation(file, literal, options);
      const found = ts.resolveModuleName(literal.text, importer, options, host, cache, undefined, mode);
      if (isLibrary(importer) || literal.text === 'zod') return found;
      const resolvedFileName = fileToRead(found.resolvedModule.resolvedFileName);
      return { resolvedModule: { resolvedFileName, extension: /(\.d)?\.ts$/.exec(resolvedFileName)[0] } };
    });
  return ts.createProgram(ENTRY_POINTS.map(fileOf), options, host);
}

const program = createProgram();
const checker = program.getTypeChecker();
const printer = ts.createPrinter({ removeComments: true });
const { SymbolFlags, TypeFormatFlags } = ts;
const NAMED_TYPE = SymbolFlags.Class | SymbolFlags.Interface | SymbolFlags.TypeAlias;
const FORMAT =
  TypeFormatFlags.NoTruncation |
  TypeFormatFlags.UseSingleQuotesForStringLiteralType |
  TypeFormatFlags.UseAliasDefinedOutsideCurrentScope;

const targetOf = (symbol) => (symbol.flags & SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol);
const isOurs = (symbol) => symbol.declarations?.some((node) => !isLibrary(node.getSourceFile().fileName));
const isMethod = (symbol) => (symbol.flags & SymbolFlags.Method) !== 0;
const isOptional = (symbol) => (symbol.flags & SymbolFlags.Optional) !== 0;
const commentOf = (symbol) => ts.displayPartsToString(symbol.getDocumentationComment(checker));
const variantsOf = (type) =>
  (type.isUnion() ? type.types : [type]).filter(({ flags }) => !(flags & ts.TypeFlags.Undefined));

/** The declared name, which a default export has too. */
export const nameOf = (symbol) => symbol.declarations[0].name.text;

const aliasesOf = (entryPoint) =>
  checker.getExportsOfModule(checker.getSymbolAtLocation(program.getSourceFile(fileOf(entryPoint))));

export const exportsOf = (entryPoint) => aliasesOf(entryPoint).map(targetOf);

/** The name under which each symbol is exported. */
const exported = new Map(ENTRY_POINTS.flatMap(aliasesOf).map((alias) => [targetOf(alias), alias.name]));

/** Puts a type on one line, without the modifiers that nearly every property has. */
function compact(text) {
  return text
    .replace(/\s+/g, ' ')
    .replace(/readonly (?=\w+\??:)/g, '')
    .replaceAll('; }', ' }')
    .replaceAll('[ ', '[')
    .replaceAll(' ]', ']')
    .trim();
}

const written = (node) => compact(printer.printNode(ts.EmitHint.Unspecified, node, node.getSourceFile()));
const resolved = (type, flags = 0) => compact(checker.typeToString(type, undefined, FORMAT | flags));
const typeParametersOf = ({ typeParameters }) =>
  typeParameters ? `<${typeParameters.map(written).join(', ')}>` : '';

/** The symbols of this project's types that a piece of syntax names. */
function referencesIn(node) {
  if (node === undefined) return [];
  const symbol = ts.isIdentifier(node) ? checker.getSymbolAtLocation(node) : undefined;
  const found = symbol ? [targetOf(symbol)].filter((one) => one.flags & NAMED_TYPE && isOurs(one)) : [];
  ts.forEachChild(node, (child) => void found.push(...referencesIn(child)));
  return found;
}

/** Leaves out private members, symbols such as `Symbol.asyncDispose`, and what is inherited from built-in types. */
function membersOf(type) {
  if (!(type.flags & (ts.TypeFlags.Object | ts.TypeFlags.Intersection))) return [];
  return checker
    .getPropertiesOfType(type)
    .filter((member) => isOurs(member) && /^[a-z]/i.test(member.name))
    .sort(memberOrder(type));
}

/** A type's own members come first. The compiler's order would depend on which file happens to be imported first. */
function memberOrder(type) {
  const keyOf = ({ declarations: [node] }) => {
    const isOwn = type.symbol?.declarations?.includes(node.parent);
    return `${isOwn ? 0 : 1} ${path.basename(node.getSourceFile().fileName)} ${node.pos}`;
  };
  return (a, b) => keyOf(a).localeCompare(keyOf(b), 'en', { numeric: true });
}

function readSignature(name, { declaration }) {
  const parameters = declaration.parameters.map((parameter) => {
    const label = ts.isIdentifier(parameter.name) ? parameter.name.text : 'options';
    const type = parameter.type ? written(parameter.type) : resolved(checker.getTypeAtLocation(parameter));
    return `${parameter.dotDotDotToken ? '...' : ''}${label}${checker.isOptionalParameter(parameter) ? '?' : ''}: ${type}`;
  });
  const around = (list) =>
    `${name}${typeParametersOf(declaration)}(${list})${declaration.type ? `: ${written(declaration.type)}` : ''}`;
  const line = around(parameters.join(', '));
  return {
    text: line.length <= 100 ? line : around(`\n  ${parameters.join(',\n  ')},\n`),
    references: [...declaration.parameters, declaration].flatMap(({ type }) => referencesIn(type)),
  };
}

function readFunction(symbol) {
  const name = nameOf(symbol);
  const signatures = checker.getTypeOfSymbol(symbol).getNonNullableType().getCallSignatures();
  const label = isOptional(symbol) ? `${name}?` : name;
  return {
    name,
    comment: commentOf(symbol),
    definitions: signatures.map((one) => readSignature(label, one)),
  };
}

/** A property's type annotation, unless a mapped or generic type has changed what it means. */
function annotationOf(symbol, type) {
  const node = symbol.declarations[0].type;
  if (node === undefined) return undefined;
  const [declared, actual] = [checker.getTypeFromTypeNode(node), type].map(variantsOf);
  return declared.length === actual.length && declared.every((one) => actual.includes(one))
    ? node
    : undefined;
}

function readProperty(symbol) {
  const type = checker.getTypeOfSymbol(symbol);
  const annotation = annotationOf(symbol, type);
  const references = referencesIn(annotation);
  const about = { name: symbol.name, comment: commentOf(symbol), isOptional: isOptional(symbol) };
  const value = type.getNonNullableType();
  const isList = checker.isArrayType(value);
  const members = membersOf(isList ? checker.getTypeArguments(value)[0] : value);
  const isDescribedElsewhere =
    references.length > 0 && references.every((one) => exported.has(one) || LOW_LEVEL.has(one.name));
  if (members.length > 0 && !members.some(isMethod) && !isDescribedElsewhere) {
    const text = `object${isList ? '[]' : ''}${variantsOf(type).length > 1 ? ' | null' : ''}`;
    return { ...about, text, references: [], properties: members.map(readProperty) };
  }
  const full = annotation ? written(annotation) : resolved(type).replace(/^Readonly<([^<>]*)>/, '$1');
  const text = about.isOptional ? full.replace(/ \| undefined$/, '').replace(/^\((\(.*)\)$/, '$1') : full;
  return { ...about, text, references, properties: [] };
}

function readAlias(node, type) {
  const isComputed = /\btypeof\b/.test(written(node.type));
  const start = `type ${node.name.text}${typeParametersOf(node)} =`;
  let variants = (ts.isUnionTypeNode(node.type) ? node.type.types : [node.type]).map(written);
  if (isComputed)
    variants = variantsOf(type)
      .map((one) => resolved(one, TypeFormatFlags.InTypeAlias))
      .sort();
  const line = `${start} ${variants.join(' | ')};`;
  return {
    text: line.length <= 100 || variants.length === 1 ? line : `${[start, ...variants].join('\n  | ')};`,
    references: isComputed ? [] : referencesIn(node.type),
  };
}

function readType(symbol) {
  const name = exported.get(symbol) ?? symbol.name;
  const node = symbol.declarations.find((one) => !ts.isVariableDeclaration(one));
  const type = checker.getDeclaredTypeOfSymbol(symbol);
  const about = { name, kind: 'type', comment: commentOf(symbol) };
  let members = membersOf(type);
  if (ts.isTypeAliasDeclaration(node) && (members.length === 0 || DERIVED.has(name)))
    return { ...about, definitions: [readAlias(node, type)] };

  const definitions = type.getCallSignatures().map((one) => readSignature('', one));
  if (DERIVED.has(name)) {
    const isClass = ts.isClassDeclaration(node);
    const text = `${isClass ? 'class' : 'interface'} ${name} ${node.heritageClauses.map(written).join(' ')}`;
    definitions.push({ text, references: node.heritageClauses.flatMap(referencesIn) });
    members = isClass ? [] : members.filter((member) => member.declarations[0].parent === node);
  }
  if (CONSTRUCTED.has(name))
    definitions.push(
      ...checker
        .getTypeOfSymbol(symbol)
        .getConstructSignatures()
        .map((one) => readSignature(`new ${name}`, one)),
    );
  return {
    ...about,
    definitions,
    isDisposable: type.getProperties().some((member) => member.name.startsWith('__@asyncDispose')),
    properties: members.filter((member) => !isMethod(member)).map(readProperty),
    methods: members.filter(isMethod).map(readFunction),
  };
}

/** Describes a function, constant or type. Each definition and property has a `text`, and the `references` in it. */
export function readSymbol(symbol) {
  const empty = { symbol, properties: [], methods: [] };
  if (symbol.flags & SymbolFlags.Function) return { ...empty, kind: 'function', ...readFunction(symbol) };
  if (symbol.flags & NAMED_TYPE) return { ...empty, ...readType(symbol) };
  const { type } = symbol.valueDeclaration;
  const text = `const ${symbol.name}: ${type ? written(type) : resolved(checker.getTypeOfSymbol(symbol))};`;
  const definitions = [{ text, references: referencesIn(type) }];
  return { ...empty, kind: 'constant', name: symbol.name, comment: commentOf(symbol), definitions };
}
