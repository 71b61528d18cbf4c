import { noChange, type ElementPart } from "lit";
import { Directive, directive } from "lit/directive.js";

const calm = matchMedia("(prefers-reduced-motion: reduce)");

class Flash extends Directive {
  private shown?: string;

  render(value: string) {
    this.shown = value;
    return noChange;
  }

  override update({ element }: ElementPart, [value]: [string]) {
    if (this.shown !== undefined && this.shown !== value && !calm.matches) element.animate({ boxShadow: ["0 0 0 0 currentcolor", "0 0 0 0.6rem transparent"] }, 900);
    return this.render(value);
  }
}

/** Draws a ripple around an element whenever the value changes: html`<span ${flash(value)}>`. */
export const flash = directive(Flash);
