/**
 * The line protocol that drives a port of the whole server, and its reference implementation in Java.
 *
 * <p>{@code Line} and {@code Tokens} define the syntax, and {@code JavaServer} answers each input. {@code Formats} parses packets
 * and records independently of the server.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.lockstep.protocol;
