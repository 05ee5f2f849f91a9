/** Tests of the server as a user has it. They are in another package, so that they can use only its public API. */
package dev.checkedraft.embedded;
