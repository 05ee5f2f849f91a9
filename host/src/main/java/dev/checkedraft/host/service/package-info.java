/** What a replicated service implements, and how its requests fail. */
package dev.checkedraft.host.service;
