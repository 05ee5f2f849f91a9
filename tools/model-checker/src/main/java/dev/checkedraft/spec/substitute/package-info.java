/**
 * Guards the substitutes for parts of the spec, such as Java copies, reduced models and facts that count as proved. A
 * substitute may be used only while the definitions that it replaces are unchanged. Start with {@link
 * dev.checkedraft.spec.substitute.Substitutes}. {@link dev.checkedraft.spec.substitute.Edits} makes every pass account for
 * the edits of the spec.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.spec.substitute;
