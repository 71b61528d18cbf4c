import { html } from "lit";

/** Outlines on a 24 by 24 grid. */
const paths = {
  inbox: "M3 13l3-8h12l3 8v6H3zM3 13h5l1.5 3h5l1.5-3h5",
  decisions: "M12 4v16M7 20h10M5 7h14M5 7l-3 7a3 3 0 006 0zM19 7l-3 7a3 3 0 006 0z",
  chart: "M4 4v16h16M8 15l4-5 3 3 5-6",
  shield: "M12 3l8 3v6c0 4.5-3.2 7.8-8 9-4.8-1.2-8-4.5-8-9V6zM8.5 12l2.5 2.5 4.5-5",
  cluster: "M4 4h16v7H4zM4 13h16v7H4zM8 7.5h.01M8 16.5h.01",
  device: "M7 3h10v18H7zM11 18h2",
  key: "M14 10a4.5 4.5 0 10-.01 0M11 13l-8 8M6 18l2 2",
  check: "M5 12.5l4.5 4.5L19 7.5",
  cross: "M6 6l12 12M18 6L6 18",
  alert: "M12 4l9.5 16h-19zM12 10v4.5M12 17.5h.01",
  info: "M12 21a9 9 0 100-18 9 9 0 000 18zM12 11v5M12 8h.01",
  clock: "M12 21a9 9 0 100-18 9 9 0 000 18zM12 7v5l3 2",
  pin: "M12 21c-4-4-7-7.5-7-11a7 7 0 0114 0c0 3.5-3 7-7 11zM12 12.5a2.5 2.5 0 100-5 2.5 2.5 0 000 5z",
  search: "M11 18a7 7 0 100-14 7 7 0 000 14zM16 16l5 5",
  plus: "M12 5v14M5 12h14",
  back: "M15 5l-7 7 7 7",
  download: "M12 4v11M7 11l5 5 5-5M5 20h14",
  upload: "M12 16V5M7 9l5-5 5 5M5 20h14",
  people: "M9 11a3.5 3.5 0 100-7 3.5 3.5 0 000 7zM2.5 20a6.5 6.5 0 0113 0M16 4.5a3.5 3.5 0 010 6M18 14.5a6.5 6.5 0 013.5 5.5",
  activity: "M3 12h4l3-8 4 16 3-8h4",
  rules: "M6 3h12v18H6zM9.5 8h5M9.5 12h5M9.5 16h2",
  room: "M4 5h16v11H10l-4 4v-4H4z",
  more: "M4 7h16M4 12h16M4 17h16",
  microphone: "M12 3a3 3 0 00-3 3v5a3 3 0 006 0V6a3 3 0 00-3-3zM5.5 11a6.5 6.5 0 0013 0M12 17.5V21",
  camera: "M3 8h4l2-3h6l2 3h4v11H3zM12 16.5a3.5 3.5 0 100-7 3.5 3.5 0 000 7z",
  bell: "M6 17v-6a6 6 0 0112 0v6l1.5 1.5h-15zM10 21h4",
  theme: "M12 21a9 9 0 100-18 9 9 0 000 18zM12 3v18M12 8h7.5M12 12h9M12 16h7.5",
};

export type IconName = keyof typeof paths;

export const icon = (name: IconName) => html`<svg class="icon" viewBox="0 0 24 24" aria-hidden="true"><path d=${paths[name]} /></svg>`;

export const isIcon = (name: string): name is IconName => Object.hasOwn(paths, name);
