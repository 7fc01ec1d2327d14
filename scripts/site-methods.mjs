// A plugin for TypeDoc that shows every command as a method with its signatures. Commands are properties in the source,
// because they are bound. TypeDoc shows such a property as a method only if it has no declared type, but `query` and
// others need one for their overloads.
import {
  Application,
  Converter,
  ParameterReflection,
  ReflectionFlag,
  ReflectionKind,
  SignatureReflection,
  TypeParameterReflection,
} from 'typedoc'

/** @import { Context, DeclarationReflection, ProjectReflection, TypeScript as ts } from 'typedoc' */

const WITH_COMMANDS = ['Commands', 'Client', 'Connection']

/** @param {Application} application */
export function load(application) {
  application.converter.on(Converter.EVENT_CREATE_DECLARATION, (context, member) => {
    if (member.kindOf(ReflectionKind.Property) && WITH_COMMANDS.includes(member.parent?.name ?? ''))
      showAsMethod(context, member)
  })
  application.on(Application.EVENT_VALIDATE_PROJECT, (project) => {
    for (const problem of problemsIn(project)) application.logger.error(problem)
  })
}

/**
 * Does nothing if the property is not a function.
 * @param {Context} context
 * @param {DeclarationReflection} property
 */
function showAsMethod(context, property) {
  const symbol = context.getSymbolFromReflection(property)
  const signatures = symbol ? context.checker.getTypeOfSymbol(symbol).getCallSignatures() : []
  if (signatures.length === 0) return
  property.kind = ReflectionKind.Method
  delete property.type
  delete property.defaultValue
  const scope = context.withScope(property)
  property.signatures = signatures.map((signature) => convertSignature(scope, property, signature))
  // TypeDoc shows `@param` beside its parameter only if the comment belongs to a signature.
  const [first] = property.signatures
  if (first && property.comment) {
    first.comment = property.comment
    delete property.comment
  }
}

/**
 * @param {Context} context
 * @param {DeclarationReflection} method
 * @param {ts.Signature} signature
 */
function convertSignature(context, method, signature) {
  const { parameters, typeParameters = [], type } = signature.getDeclaration()
  const result = new SignatureReflection(method.name, ReflectionKind.CallSignature, method)
  const convert = (/** @type {ts.TypeNode | undefined} */ node) =>
    context.converter.convertType(context.withScope(result), node)

  result.type = convert(type)
  result.parameters = parameters.map((node) => {
    const parameter = new ParameterReflection(node.name.getText(), ReflectionKind.Parameter, result)
    parameter.type = convert(node.type)
    parameter.setFlag(ReflectionFlag.Optional, node.questionToken !== undefined)
    parameter.setFlag(ReflectionFlag.Rest, node.dotDotDotToken !== undefined)
    return parameter
  })
  result.typeParameters = typeParameters.map((node) => {
    const parameter = new TypeParameterReflection(node.name.text, result, undefined)
    if (node.constraint) parameter.type = convert(node.constraint)
    if (node.default) parameter.default = convert(node.default)
    return parameter
  })
  for (const part of [result, ...result.parameters, ...result.typeParameters])
    context.registerReflection(part, undefined)
  return result
}

/**
 * Only Observables may be properties, and their names end in `$`.
 * @param {ProjectReflection} project
 */
function problemsIn(project) {
  return WITH_COMMANDS.flatMap((name) => {
    const owner = project.getChildByName(['serfx', name])
    if (!owner?.isDeclaration()) return [`the API reference has no page for ${name}`]
    return owner
      .getChildrenByKind(ReflectionKind.Property)
      .filter((property) => !property.name.endsWith('$'))
      .map((property) => `the command ${name}.${property.name} is shown as a property, not as a method`)
  })
}
