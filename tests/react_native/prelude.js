// What React Native's native code and a current Hermes provide. It is not compiled, and Hermes 0.12 has no classes or block scopes.
/* global HermesInternal */
(function (global) {
  const pending = new Map();
  let lastId = 0;
  const send = (message) => print(`@${JSON.stringify(message)}`);
  const crash = (error) => send({ op: "crash", text: String((error && error.stack) || error) });
  function guarded(work) {
    try {
      work();
    } catch (error) {
      crash(error);
    }
  }
  const nothing = () => {};

  // ---- The test's process

  /** Resolves to the result of an operation of phone.mjs. */
  global.askHost = (op, fields) => new Promise((resolve, reject) => {
    pending.set(++lastId, (reply) => ("error" in reply ? reject(new Error(reply.error)) : resolve(reply.value)));
    send(Object.assign({ op, id: lastId }, fields));
  });

  global.receive = (message) => guarded(() => {
    if (message.event) return global.__rctDeviceEventEmitter.emit(message.event, message.body);
    if (message.step) {
      const describe = (error) => ({ name: error.name, code: error.code, reason: error.reason, message: error.message, stack: error.stack });
      return Promise.resolve()
        .then(() => global.steps[message.step].apply(null, message.parameters))
        .then((value) => send({ op: "done", id: message.id, value }), (error) => send({ op: "done", id: message.id, error: describe(error) }));
    }
    const waiting = pending.get(message.id);
    pending.delete(message.id);
    if (waiting) waiting(message);
  });

  // ---- Timers

  function startTimer(id, work, ms) {
    pending.set(id, work);
    send({ op: "timer", id, ms: ms || 0 });
    return id;
  }
  global.setTimeout = (work, ms, ...parameters) => startTimer(++lastId, () => work(...parameters), ms);
  global.setImmediate = (work) => global.setTimeout(work);
  global.setInterval = (work, ms) => {
    const id = ++lastId;
    const again = () => startTimer(id, () => (again(), work()), ms);
    return again();
  };
  global.clearTimeout = global.clearInterval = (id) => void pending.delete(id);
  global.queueMicrotask = (work) => HermesInternal.enqueueJob(() => guarded(work));
  global.nativePerformanceNow = Date.now;
  global.performance = { now: Date.now };
  HermesInternal.enablePromiseRejectionTracker({ allRejections: true, onUnhandled: (_id, error) => crash(error) });

  // ---- Native modules

  const emitter = { addListener: nothing, removeListeners: nothing };
  global.RN$Bridgeless = true;
  global.RN$registerCallableModule = nothing;
  global.nativeLoggingHook = (text) => send({ op: "log", text });
  global.nativeModuleProxy = {
    AppState: Object.assign({ getConstants: () => ({ initialAppState: "active" }), getCurrentAppState: nothing }, emitter),
    BlobModule: { getConstants: () => ({}), addNetworkingHandler: nothing, createFromParts: nothing, release: nothing },
    PlatformConstants: { getConstants: () => ({ reactNativeVersion: {} }) },
    WebSocketModule: Object.assign({
      connect: (url, protocols, _options, id) => send({ op: "connect", id, url, protocols }),
      sendBinary: (data, id) => send({ op: "send", id, data }),
      close: (code, reason, id) => send({ op: "close", id, code, reason }),
    }, emitter),
  };

  // ---- What Hermes has gained since 0.12

  const add = (object, name, value) => Object.defineProperty(object, name, { value, writable: true, configurable: true });
  [Array.prototype, String.prototype, Object.getPrototypeOf(Uint8Array.prototype)].forEach((prototype) =>
    add(prototype, "at", function (index) {
      return this[index < 0 ? index + this.length : index];
    }));
  add(Promise, "allSettled", (promises) => Promise.all(Array.from(promises, (promise) =>
    Promise.resolve(promise).then((value) => ({ status: "fulfilled", value }), (reason) => ({ status: "rejected", reason })))));
  add(global, "WeakRef", function (target) {
    this.deref = () => target;
  });
  add(global, "TextEncoder", function () {
    this.encode = (text) => {
      const wellFormed = Array.from(text, (point) => (/^[\ud800-\udfff]$/.test(point) ? "\ufffd" : point)).join("");
      return Uint8Array.from(unescape(encodeURIComponent(wellFormed)), (byte) => byte.charCodeAt(0));
    };
    this.encodeInto = (text, target) => {
      const bytes = this.encode(text);
      target.set(bytes);
      return { read: text.length, written: bytes.length };
    };
  });
})(globalThis);
