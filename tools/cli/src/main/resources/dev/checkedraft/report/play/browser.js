"use strict";
// Replaces the parts of Node.js that the port uses, so that it runs in a browser.

class EventEmitter {
  constructor() {
    /** @type {Record<string, (...values: any[]) => void>} */
    this.listeners = {};
  }

  /** @param {string} event @param {(...values: any[]) => void} listener */
  on(event, listener) {
    this.listeners[event] = listener;
    return this;
  }

  /** @param {string} event @param {any[]} values */
  emit(event, ...values) {
    this.listeners[event]?.(...values);
  }
}

// The port's standard input, which never has any data here.
const process = { stdin: null };
const createInterface = () => new EventEmitter();
