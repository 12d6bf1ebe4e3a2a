// Two-phase commit in JavaScript, and a driver for specs/two_phase.py.
// With --bug, a participant that has voted yes ignores an abort.
import { createInterface } from "node:readline";

const hasBug = process.argv.includes("--bug");

class Transaction {
  constructor(names) {
    this.status = Object.fromEntries(names.map((name) => [name, "working"]));
    this.missing = new Set(names);
    this.outcome = "init";
  }

  vote({ r, yes }) {
    this.status[r] = yes ? "prepared" : "aborted";
  }

  collect({ r }) {
    this.missing.delete(r);
  }

  decide({ commit }) {
    this.outcome = commit && this.missing.size === 0 ? "committed" : "aborted";
  }

  learn({ r }) {
    if (hasBug && this.status[r] === "prepared" && this.outcome === "aborted") return;
    this.status[r] = this.outcome;
  }
}

let transaction;
for await (const line of createInterface({ input: process.stdin })) {
  const request = JSON.parse(line);
  if (request.action) transaction[request.action](request.arguments);
  else transaction = new Transaction(Object.keys(request.state.rm));
  console.log(JSON.stringify({ state: { rm: transaction.status, tm: transaction.outcome } }));
}
