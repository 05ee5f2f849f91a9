/** Extends TLC's evaluator, which requires access to package-private members of TLC. */
package tlc2.tool.impl;
