/**
 * Creates HTML pages that show a run: a validated trace, with servers as lanes and messages as arrows, or a cluster that
 * the user controls step by step.
 *
 * <p>Read {@code Picture} first, which turns a trace into {@code Rows} and {@code Arrows}, then {@code Page}, which writes
 * the HTML. {@code PlayPage} is the interactive page.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.report.picture;
