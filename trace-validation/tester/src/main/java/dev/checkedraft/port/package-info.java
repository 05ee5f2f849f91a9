/**
 * The porting protocol: ports as processes or Java objects, with their messages and answers.
 *
 * <p>What API.md does not list is internal.
 */
package dev.checkedraft.port;
