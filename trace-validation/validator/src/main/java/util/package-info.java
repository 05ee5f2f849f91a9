/**
 * Creates strings for TLC that can be garbage-collected, which requires access to package-private members of this
 * package.
 */
package util;
