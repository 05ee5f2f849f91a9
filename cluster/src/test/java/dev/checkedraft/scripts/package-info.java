/** Tests of the shell scripts: the two launchers and the action. */
package dev.checkedraft.scripts;
