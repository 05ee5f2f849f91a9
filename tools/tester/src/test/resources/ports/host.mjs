// Runs JavaScript programs, each in a thread of its own: that takes much less time than to start Node.
//
// Prints the port where it listens. A connection's first line is the path of a program, whose input and output the rest
// is.

import { createServer } from "node:net";
import { Worker } from "node:worker_threads";

const server = createServer({ noDelay: true }, (socket) => {
  socket.once("data", (first) => {
    const end = first.indexOf("\n");
    const program = new Worker(first.toString("utf8", 0, end), { stdin: true, stdout: true, stderr: true });
    program.stdin.write(first.subarray(end + 1));
    socket.pipe(program.stdin);
    program.stdout.pipe(socket);
    program.on("error", () => socket.end());
    socket.on("close", () => program.terminate());
  });
  socket.on("error", () => {}); // the other side has what it wants
});
server.listen(0, "127.0.0.1", () => console.log(server.address().port));
