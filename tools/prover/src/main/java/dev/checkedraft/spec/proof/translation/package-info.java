/**
 * Translates TLA+ expressions and actions from SANY's syntax tree to SMT terms. TLA+ is untyped, so the variables'
 * types are first read from the spec's type invariants. Sets become membership predicates, and functions become Java
 * functions over terms; both are expanded where they are used.
 *
 * <p>Read in this order:
 *
 * <ol>
 *   <li>{@code Translation}, the result of translating an expression, and {@code Environment}, which binds its names.
 *   <li>{@code TranslatedSpec}, the entry point, which finds the types and creates translators.
 *   <li>{@code Translator} and {@code SetTranslator}, which translate the operators, and {@code TypedValues}, which
 *       converts and compares the results.
 *   <li>{@code ActionPath}, which splits a next-state relation into paths of guards and assignments.
 *   <li>{@code Definedness}, which generates the conditions under which an expression has a specified value.
 * </ol>
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.spec.proof.translation;
