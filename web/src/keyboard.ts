import type { ReactiveControllerHost } from "lit";

/** Single-key shortcuts while the host is on the page. They ignore typing, modifiers and a key that is held down. */
export function shortcuts(host: ReactiveControllerHost, handlerOf: (key: string) => (() => void) | undefined) {
  const listen = (event: KeyboardEvent) => {
    const typing = event.target instanceof Element && event.target.matches("textarea, select, input:not([type=radio], [type=checkbox])");
    const handler = typing || event.repeat || event.ctrlKey || event.metaKey || event.altKey ? undefined : handlerOf(event.key);
    if (!handler) return;
    event.preventDefault();
    handler();
  };
  host.addController({
    hostConnected: () => document.addEventListener("keydown", listen),
    hostDisconnected: () => document.removeEventListener("keydown", listen),
  });
}
