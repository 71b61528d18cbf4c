/** Names the tab after what an element shows, until the person opens another page. */
export const nameTab = (from: Element, title: string) => from.dispatchEvent(new CustomEvent("titled", { bubbles: true, detail: title }));
