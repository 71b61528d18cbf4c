/** The devices that the renderer draws for. The protocol calls them doors. */
export type Door = "wide" | "compact" | "mcp-app";

/** A component in a tree, which is a flat list with the id "root" at the top. */
export interface TreeNode {
  id: string;
  component: string;
  [prop: string]: unknown;
}

/** An A2UI v0.9 message from a server. */
export interface Message {
  version: string;
  createSurface?: { surfaceId: string; catalogId: string };
  updateComponents?: { surfaceId: string; components: TreeNode[] };
  updateDataModel?: { surfaceId: string; path?: string; value?: unknown };
  deleteSurface?: { surfaceId: string };
}

export interface Prop {
  name: string;
  type: string;
  required?: boolean;
  values?: string[];
}

/** A component of the catalog, as internal/rules/catalog encodes it. */
export interface Definition {
  name: string;
  family: string;
  devices: string[];
  props: Prop[] | null;
  events?: { name: string; args?: string[] }[];
  /** It shows its props, but may not do what its name says. */
  placeholder?: boolean;
}

export interface Subject {
  kind: string;
  id: string;
  revision: number;
}

/** What a person did. It comes from a tree, so it is a request to the page and never consent. */
export interface SurfaceEvent {
  /** An event of the catalog, such as "select", or the name of the tree's action, such as "room.brief". */
  name: string;
  /** The event's arguments, or the action's context with its bindings resolved, and the component's ids, such as task_id. */
  context: Record<string, unknown>;
  /** The id and the name of the component. */
  id: string;
  component: string;
  /** The data model, with what the person has entered. */
  data: unknown;
}

/** A person's answer in a consent component. */
export interface Answer {
  subject: Subject;
  consent: boolean;
  /** The option of a tension. */
  choice?: string;
}
