/** The host as its users get it, with threads, sockets and files. */
package dev.checkedraft.host;
