import { DataModel } from "@a2ui/web_core/state";
import { isObject } from "../ui/value.js";
import table from "./components.json";
import type { Definition, Message, TreeNode } from "./types.js";

export const definitions = new Map<string, Definition>(table.components.map((definition) => [definition.name, definition]));

export const maxComponents = 500;
export const maxDepth = 24;

export class SurfaceError extends Error {
  readonly fix = "the last valid surface stays; tell the host's operator if this persists";

  constructor(readonly code: string, message: string) {
    super(message);
  }
}

/** A tree by id, and its data model. */
export interface Model {
  nodes: Map<string, TreeNode>;
  data: DataModel;
}

const emptyModel = (): Model => ({ nodes: new Map(), data: new DataModel() });

function addNodes({ nodes }: Model, tree: unknown) {
  if (!Array.isArray(tree)) throw new SurfaceError("shape", "a tree is a list of components");
  for (const node of tree) {
    if (!isObject(node) || typeof node.id !== "string" || typeof node.component !== "string") throw new SurfaceError("shape", "a component needs an id and a name");
    nodes.set(node.id, node as TreeNode);
  }
  if (tree.length > maxComponents) throw new SurfaceError("too_large", `the tree has more than ${maxComponents} components`);
}

export function fromTree(tree: TreeNode[], data: unknown): Model {
  const model = emptyModel();
  addNodes(model, tree);
  model.data.set("/", structuredClone(data));
  return model;
}

/** Replays the messages of one surface. */
export function fromMessages(messages: Message[]): Model {
  let model = emptyModel();
  let id: string | undefined;
  for (const { version, createSurface, updateComponents, updateDataModel, deleteSurface } of messages) {
    if (version !== "v0.9") throw new SurfaceError("unsupported_version", "the surface is not in A2UI v0.9");
    if (createSurface) {
      if (createSurface.catalogId !== table.id) throw new SurfaceError("unknown_catalog", `the surface does not use the catalog ${table.id}`);
      [model, id] = [emptyModel(), createSurface.surfaceId];
    } else if (id === undefined || (updateComponents ?? updateDataModel ?? deleteSurface)?.surfaceId !== id) {
      throw new SurfaceError("unknown_surface", "a message is for a surface that was not created");
    } else if (updateComponents) {
      addNodes(model, updateComponents.components);
    } else if (updateDataModel) {
      model.data.set(updateDataModel.path ?? "/", structuredClone(updateDataModel.value));
    } else {
      [model, id] = [emptyModel(), undefined];
    }
  }
  return model;
}

/** The path of a data binding, or undefined for any other value. */
export const pathOf = (value: unknown) => (isObject(value) && typeof value.path === "string" && value.path.startsWith("/") && Object.keys(value).length === 1 ? value.path : undefined);

/** A prop's value with the bindings in it resolved, at any depth. */
export function resolve(value: unknown, data: DataModel): unknown {
  const path = pathOf(value);
  if (path !== undefined) return data.get(path);
  if (Array.isArray(value)) return value.map((item) => resolve(item, data));
  return isObject(value) ? Object.fromEntries(Object.entries(value).map(([key, item]) => [key, resolve(item, data)])) : value;
}
