"""Runs Python programs, each in a copy of this process: that takes much less time than to start Python.

Prints the port where it listens. A connection's first line is the path of a program, whose input and output the rest is.
"""

import json  # here for the programs: what is imported once need not be again
import os
import random
import runpy
import signal
import socket
import sys


def reap(*_):
    """Waits for the programs that have ended, so that their processor time counts as this process's."""
    while True:
        try:
            if os.waitpid(-1, os.WNOHANG)[0] == 0:
                return
        except ChildProcessError:
            return


signal.signal(signal.SIGCHLD, reap)
server = socket.create_server(("127.0.0.1", 0), backlog=100)
print(server.getsockname()[1], flush=True)
connection, _ = server.accept()
while os.fork() > 0:
    connection.close()
    connection, _ = server.accept()
server.close()
signal.signal(signal.SIGCHLD, signal.SIG_DFL)
connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
os.dup2(connection.fileno(), 0)
os.dup2(connection.fileno(), 1)
connection.close()
program = b""
while not program.endswith(b"\n"):
    program += os.read(0, 1)
program = program.decode().strip()
sys.path.insert(0, os.path.dirname(program))  # where a program looks for what it imports
runpy.run_path(program, run_name="__main__")
