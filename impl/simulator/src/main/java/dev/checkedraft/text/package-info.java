/**
 * Decodes text from files, formats values for reports and as JSON, and escapes invisible characters.
 *
 * <p>For input, read {@code TextInput}, {@code LineReader} and {@code LineDiagnosis}. For output, read {@code JsonWriter} and
 * {@code PrintableText}.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.text;
