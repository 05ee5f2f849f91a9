/** Adds values and operators to TLC, which requires access to package-private members of its package. */
package tlc2.value.impl;
