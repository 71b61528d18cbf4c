// Which properties of a receiver a function certainly only adds to.
import assert from "node:assert/strict";
import { test } from "node:test";
import { outputsOf } from "../dist/outputs.js";

class Service {
  n = 1;
  log = [];
  callback = () => 0;

  count() {
    this.n++;
  }

  prüfe() {
    return this.n;
  }

  get next() {
    return this.prüfe;
  }
}

const outputs = (body) => outputsOf(new Function("x", body), new Service());

test("whole statements add", () => {
  for (const body of [
    "this.n++; this.log.push(f(x, ')'))",
    "if (x) { --this.n } // this is it\n this.log.push(`paid ${x}`);",
    "this.n += x; x.forEach((y) => { this.log.unshift(y); }); return x / 2;",
  ]) {
    assert.deepEqual(outputs(body), ["n", "log"], body);
  }
  assert.deepEqual(outputs("this.count();"), ["n"]);
});

test("any other form reads", () => {
  for (const body of [
    "return `INV-${this.n++}`;",
    "return `${`${this.n += 1}`}`;",
    "return `${f({})}${this.n++}`;",
    "return this.n++;",
    "return x + // ;\n this.n++;",
    "return x + /* { */ this.n++;",
    "/[/*]/; return x + // */;\n this.n++;",
    "f(() => this.n++);",
    "for (; this.n--; ) f();",
    "for (; this.n -= 1; ) f();",
    "this.n++ > 3 && f();",
    "++this.n > 3 && f();",
    "this.log.push(x) > 3 && f();",
    "this.log.push(x)\n > 3 && f();",
    "this.log.push(this.log.length);",
    "this.n++; return x\n * this.n;",
    "this.n++; const self = this; f(self);",
    "this.n++; f(this['n']);",
    "this.n++; this.prüfe();",
    "this.n++; this.\\u006e;",
    "this.n++; this.next();",
    "this.n++; this.callback();",
    "f('; this.n++;'); // ; this.n++;",
  ]) {
    assert.deepEqual(outputs(body), [], body);
  }
});
